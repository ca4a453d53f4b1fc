package io.quorate.cli.bench.tables;

import io.quorate.cli.ledger.LedgerRules;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.Index;
import io.quorate.tables.Reads;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Writes;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** The ledger of {@link LedgerRules} on typed tables. The scripts in {@code bench/tables} put it into a jar, as a user would. */
public final class TableLedger extends TableApplication {
    record Account(long number, long balance, Bytes padding) {}

    record AccountKey(long number) {}

    record Total(long accounts, long sum) {}

    sealed interface Call<R> extends Request<R> {}

    record Open(long first, long count) implements Call<Void> {}

    record Transfer(long from, long to, int amount) implements Call<Void> {
        @Override
        public List<AccountKey> rowKeys() {
            return List.of(new AccountKey(from), new AccountKey(to));
        }
    }

    record Sum(long first, long count) implements Call<Total> {}

    /** Counts the entries of the index, which only the second version has. */
    record CountIndexed() implements Call<Long> {}

    static final Table<AccountKey, Account> ACCOUNTS = Table.of("accounts", AccountKey.class, Account.class);
    static final Index<Account> BY_BALANCE = ACCOUNTS.index("by-balance", "balance");
    static final Schema SCHEMA = firstVersion().build();

    /** The second version, which adds an index. */
    public static final class Indexed extends TableApplication {
        public Indexed() {
            super(firstVersion().version(2).index(BY_BALANCE).build());
        }

        /** Takes the address of a node and the name of a shard, and prints the number of entries in its index. */
        public static void main(String[] args) throws IOException {
            ClientConfig config = ClientConfig.of(args[0]).withTimeout(Duration.ofMinutes(2));
            try (QuorateClient client = QuorateClient.create(config)) {
                ShardClient shard = client.shard(new ShardId(args[1]));
                System.out.println(TableClient.of(SCHEMA, shard).call(new CountIndexed()));
            }
        }
    }

    public TableLedger() {
        super(SCHEMA);
    }

    private static Schema.Builder firstVersion() {
        return Schema.builder("table-ledger", Call.class)
                .table(ACCOUNTS)
                .allowImports()
                .command(Open.class, TableLedger::open)
                .command(Transfer.class, TableLedger::transfer)
                .query(Sum.class, TableLedger::sum)
                .queryAll(CountIndexed.class, (count, state) -> state.count(BY_BALANCE.all()), Long::sum);
    }

    private static Void open(Open open, Writes state) {
        for (long number = open.first(); number < open.first() + open.count(); number++) {
            byte[] padding = new byte[LedgerRules.ROW_BYTES - Long.BYTES];
            new Random(number).nextBytes(padding);
            state.put(ACCOUNTS, new Account(number, LedgerRules.OPENING_BALANCE, Bytes.wrap(padding)));
        }
        return null;
    }

    private static Void transfer(Transfer transfer, Writes state) {
        add(state, transfer.from(), -transfer.amount());
        add(state, transfer.to(), transfer.amount());
        return null;
    }

    private static void add(Writes state, long number, long amount) {
        Account account = state.get(ACCOUNTS, new AccountKey(number))
                .orElseThrow(() -> new Refusal("account " + number + " is not open"));
        state.put(ACCOUNTS, new Account(number, account.balance() + amount, account.padding()));
    }

    private static Total sum(Sum sum, Reads state) {
        List<Account> accounts = state.list(ACCOUNTS.all().from(sum.first()).to(sum.first() + sum.count()));
        return new Total(
                accounts.size(), accounts.stream().mapToLong(Account::balance).sum());
    }
}
