package io.quorate.cli.http;

import io.quorate.tables.Outbox;
import io.quorate.tables.Page;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import io.quorate.wal.log.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** A table application with each kind of request, and each type of field. */
public final class Wallets extends TableApplication {
    record Wallet(String owner, long cents) {}

    record Key(String owner) {}

    enum Tier {
        GOLD,
        PLAIN
    }

    sealed interface Method {}

    record Card(String number) implements Method {}

    record Cash() implements Method {}

    record Numbers(
            byte tiny,
            short small,
            int plain,
            long large,
            float rough,
            double fine,
            BigDecimal exact,
            BigInteger huge) {}

    record Times(
            Instant at,
            OffsetDateTime there,
            LocalDate day,
            LocalTime time,
            LocalDateTime local,
            Duration length,
            Period period,
            Year year,
            YearMonth month) {}

    record Texts(char letter, Bytes bytes, UUID id, URI link, Locale language, boolean flag, Tier tier) {}

    record Sample(
            Numbers numbers,
            Times times,
            Texts texts,
            Optional<Card> card,
            Optional<Long> limit,
            List<Method> methods,
            Set<String> tags,
            Map<String, Long> counts,
            Map<Key, Integer> pairs) {}

    sealed interface Call<R> extends Request<R> {}

    /** Its constructor changes the routing key. */
    record Deposit(String owner, long cents) implements Call<Wallet> {
        Deposit {
            if (cents <= 0) {
                throw new IllegalArgumentException("cents must be positive");
            }
            owner = owner.toLowerCase(Locale.ROOT);
        }
    }

    record Pay(String from, String to, long cents) implements Call<Void> {
        @Override
        public List<Key> rowKeys() {
            return List.of(new Key(from), new Key(to));
        }
    }

    record Expire(String owner) implements Call<Boolean> {}

    record Balance(String owner) implements Call<Optional<Wallet>> {}

    record Echo(String owner, Sample sample) implements Call<Sample> {}

    record Total() implements Call<Long> {}

    record Everyone(Optional<String> after, int limit) implements Call<Page<Wallet>> {}

    static final Table<Key, Wallet> WALLETS = Table.of("wallets", Key.class, Wallet.class);

    record Deposited(String owner, long cents) {}

    static final Outbox<Deposited> DEPOSITS = Outbox.of("deposits", Deposited.class);

    static final Schema SCHEMA = Schema.builder("wallets", Call.class)
            .table(WALLETS)
            .outbox(DEPOSITS)
            .command(Deposit.class, (it, state) -> {
                state.emit(DEPOSITS, new Deposited(it.owner(), it.cents()));
                return add(it.owner(), it.cents(), state);
            })
            .command(Pay.class, (it, state) -> {
                add(it.from(), -it.cents(), state);
                add(it.to(), it.cents(), state);
                return null;
            })
            .timer(Expire.class, (it, state) -> state.delete(WALLETS, new Key(it.owner())))
            .query(Balance.class, (it, state) -> state.get(WALLETS, new Key(it.owner())))
            .query(
                    Echo.class,
                    (it, state) -> Optional.of(it.sample())
                            .filter(any -> !it.owner().equals("bug"))
                            .orElseThrow())
            .queryAll(
                    Total.class,
                    (it, state) -> state.list(WALLETS.all()).stream()
                            .mapToLong(Wallet::cents)
                            .sum(),
                    Long::sum)
            .queryAll(Everyone.class, (it, state) -> state.page(WALLETS.all(), it.after(), it.limit()), Page::merge)
            .build();

    /** A {@link Sample} as the API writes it, with single quotes. */
    static final String SAMPLE =
            "{'numbers':{'tiny':-128,'small':300,'plain':7,'large':'-9223372036854775807','rough':1.5,"
                    + "'fine':0.1,'exact':'1.50','huge':'123456789012345678901234567890'},'times':{'at':'2030-01-31T12:00:00Z',"
                    + "'there':'2030-01-31T12:00:00Z','day':'2030-01-31','time':'12:00','local':'2030-01-31T12:00',"
                    + "'length':'PT1M30S','period':'P1M','year':2030,'month':'2030-01'},'texts':{'letter':'x','bytes':'AP8=',"
                    + "'id':'123e4567-e89b-12d3-a456-426614174000','link':'../a','language':'en-US','flag':true,'tier':'GOLD'},"
                    + "'card':{'number':'1'},'limit':null,'methods':[{'Card':{'number':'4111'}},{'Cash':{}}],'tags':['a','b'],"
                    + "'counts':{'a':'9007199254740993'},'pairs':[[{'owner':'ann'},1]]}";

    public Wallets() {
        super(SCHEMA);
    }

    private static Wallet add(String owner, long cents, Writes state) {
        long before = state.get(WALLETS, new Key(owner)).map(Wallet::cents).orElse(0L);
        if (before + cents < 0) {
            throw new Refusal("no-funds", owner + " has " + before);
        }
        return state.put(WALLETS, new Wallet(owner, before + cents));
    }
}
