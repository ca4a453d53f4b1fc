package io.quorate.bench.workload;

import io.quorate.cli.ledger.LedgerRules;
import io.quorate.tables.Index;
import io.quorate.tables.Reads;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Random;

/** The ledger of {@link LedgerRules} on typed tables. */
public final class LedgerOnTables extends TableApplication {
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

    /** Counts the entries of the index, which only the second version in {@code bench/tables/measure.sh} has. */
    public record CountIndexed() implements Call<Long> {}

    static final Table<AccountKey, Account> ACCOUNTS = Table.of("accounts", AccountKey.class, Account.class);
    public static final Index<Account> BY_BALANCE = ACCOUNTS.index("by-balance", "balance");
    public static final Schema SCHEMA = firstVersion().build();

    public LedgerOnTables() {
        super(SCHEMA);
    }

    public static Schema.Builder firstVersion() {
        return Schema.builder("table-ledger", Call.class)
                .table(ACCOUNTS)
                .allowImports()
                .command(Open.class, LedgerOnTables::open)
                .command(Transfer.class, LedgerOnTables::transfer)
                .query(Sum.class, LedgerOnTables::sum)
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
