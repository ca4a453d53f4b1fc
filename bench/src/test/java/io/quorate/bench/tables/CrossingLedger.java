package io.quorate.bench.tables;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Writes;
import io.quorate.tables.wire.Messages;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;

/** A ledger on the two shards of the route {@code ledger}, with a load that compares transfers within a shard to those by message. */
public final class CrossingLedger extends TableApplication {
    private static final int OUTSTANDING = 256;
    private static final String PADDING = "x".repeat(200);

    /** A side is {@code a} or {@code z}, and begins the name of each of its accounts. */
    record Account(String name, long balance, String padding) {}

    record Name(String name) {}

    sealed interface Call<R> extends Request<R> {}

    /** Adds to a balance. It opens the account if necessary. */
    record Credit(String name, long amount) implements Call<Long> {
        @Override
        public List<Name> rowKeys() {
            return List.of(new Name(name));
        }
    }

    record Move(String from, String to) implements Call<Long> {
        @Override
        public List<Name> rowKeys() {
            return List.of(new Name(from), new Name(to));
        }
    }

    record Send(String from, String to) implements Call<Long> {
        @Override
        public List<Name> rowKeys() {
            return List.of(new Name(from));
        }
    }

    record Sum() implements Call<Long> {}

    static final Table<Name, Account> ACCOUNTS = Table.of("accounts", Name.class, Account.class);

    static final Schema SCHEMA = Schema.builder("crossing-ledger", Call.class)
            .table(ACCOUNTS)
            .command(Credit.class, (it, state) -> add(state, it.name(), it.amount()))
            .command(Move.class, (it, state) -> add(state, it.from(), -1) + add(state, it.to(), 1))
            .command(Send.class, (it, state) -> {
                state.send(new Credit(it.to(), 1));
                return add(state, it.from(), -1);
            })
            .queryAll(
                    Sum.class,
                    (it, state) -> {
                        LongAdder sum = new LongAdder();
                        state.scan(ACCOUNTS.all(), account -> {
                            sum.add(account.balance());
                            return true;
                        });
                        return sum.sum();
                    },
                    Long::sum)
            .build();

    public CrossingLedger() {
        super(SCHEMA);
    }

    private static long add(Writes state, String name, long amount) {
        long balance = state.get(ACCOUNTS, new Name(name)).map(Account::balance).orElse(0L);
        return state.put(ACCOUNTS, new Account(name, balance + amount, PADDING)).balance();
    }

    /** Takes an address, the number of accounts, the number of rounds, and the seconds of each load. The first round warms up. */
    public static void main(String[] arguments) throws InterruptedException {
        int accounts = Integer.parseInt(arguments[1]);
        Duration duration = Duration.ofSeconds(Long.parseLong(arguments[3]));
        SplittableRandom random = new SplittableRandom(1);
        try (QuorateClient client = QuorateClient.of(arguments[0])) {
            Router route = Router.open(client, "ledger");
            TableClient ledger = TableClient.of(SCHEMA, route);
            LongFunction<String> any = side -> name(side, random.nextInt(accounts / 2));
            run(route, ledger, accounts, Duration.ofDays(1), i -> new Credit(name(i, i / 2), 0));
            for (int round = 0; round <= Integer.parseInt(arguments[2]); round++) {
                System.out.printf(
                        "round %d, within a shard: %s%n",
                        round, run(route, ledger, Long.MAX_VALUE, duration, i -> new Move(any.apply(i), any.apply(i))));
                System.out.printf(
                        "round %d, across shards:  %s%n",
                        round,
                        run(route, ledger, Long.MAX_VALUE, duration, i -> new Send(any.apply(i), any.apply(i + 1))));
            }
            long sum = ledger.call(new Sum());
            if (sum != 0) {
                throw new IllegalStateException("the balances add up to " + sum + ", and not to 0");
            }
            System.out.println("The balances add up.");
        }
    }

    private static String name(long side, long number) {
        return (side % 2 == 0 ? "a" : "z") + number;
    }

    /** The time includes the delivery of the last message. */
    private static String run(
            Router route, TableClient ledger, long count, Duration duration, LongFunction<Request<Long>> commands)
            throws InterruptedException {
        Semaphore room = new Semaphore(OUTSTANDING);
        LongAdder done = new LongAdder();
        long began = System.nanoTime();
        long sampled = began;
        long backlog = 0;
        long sent = 0;
        for (; sent < count && System.nanoTime() - began < duration.toNanos(); sent++) {
            room.acquire();
            ledger.callAsync(commands.apply(sent)).whenComplete((balance, failure) -> {
                done.add(failure == null ? 1 : 0);
                room.release();
            });
            if (System.nanoTime() - sampled > Duration.ofSeconds(2).toNanos()) {
                backlog = Math.max(backlog, pending(route));
                sampled = System.nanoTime();
            }
        }
        room.acquire(OUTSTANDING);
        for (long left = pending(route); left > 0; left = pending(route)) {
            backlog = Math.max(backlog, left);
        }
        return "%d transfers/s, %d failed, at most %d messages pending"
                .formatted(
                        done.sum() * Duration.ofSeconds(1).toNanos() / (System.nanoTime() - began),
                        sent - done.sum(),
                        backlog);
    }

    private static long pending(Router route) {
        return route.queryAllAndWait(new Messages.Count().encode()).values().stream()
                .mapToLong(
                        answer -> Messages.Count.ANSWER.decode(answer.value()).pending())
                .sum();
    }
}
