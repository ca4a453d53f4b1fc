package com.example.bank;

import io.quorate.tables.Reads;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.util.Optional;

/** Moves money between accounts in any shards. A transfer takes the money at once, and sends it on as a message. */
public final class Bank extends TableApplication {
    record Account(String name, long cents) {}

    record Name(String name) {}

    sealed interface Call<R> extends Request<R> {}

    record Open(String name, long cents) implements Call<Account> {}

    record Transfer(String from, String to, long cents) implements Call<Account> {}

    record Credit(String to, String from, long cents) implements Call<Boolean> {}

    record Refund(String to, long cents) implements Call<Account> {}

    record Balance(String name) implements Call<Long> {}

    record Total() implements Call<Long> {}

    static final Table<Name, Account> ACCOUNTS = Table.of("accounts", Name.class, Account.class);

    static final Schema SCHEMA = Schema.builder("bank", Call.class)
            .table(ACCOUNTS)
            .refusalCodes()
            .command(Open.class, (it, state) -> state.insert(ACCOUNTS, new Account(it.name(), checked(it.cents()))))
            .command(Transfer.class, Bank::transfer)
            .message(Credit.class, Bank::credit)
            .message(Refund.class, (it, state) -> add(state, account(state, it.to()), it.cents()))
            .query(Balance.class, (it, state) -> account(state, it.name()).cents())
            .queryAll(Total.class, (it, state) -> total(state), Long::sum)
            .build();

    public Bank() {
        super(SCHEMA);
    }

    private static Account transfer(Transfer transfer, Writes state) {
        Account from = account(state, transfer.from());
        if (from.cents() < checked(transfer.cents())) {
            throw new Refusal("no-funds", "the balance is " + from.cents());
        }
        state.send(new Credit(transfer.to(), from.name(), transfer.cents()));
        return add(state, from, -transfer.cents());
    }

    /** The sender has its answer already, so a credit that cannot be taken is paid back. */
    private static boolean credit(Credit credit, Writes state) {
        Optional<Account> to = state.get(ACCOUNTS, new Name(credit.to()));
        if (to.isEmpty()) {
            state.send(new Refund(credit.from(), credit.cents()));
            return false;
        }
        add(state, to.get(), credit.cents());
        return true;
    }

    private static long checked(long cents) {
        if (cents < 0 || cents > 1_000_000_000) {
            throw new Refusal("bad-amount", "an amount is from 0 to 1,000,000,000 cents");
        }
        return cents;
    }

    private static Account account(Reads state, String name) {
        return state.get(ACCOUNTS, new Name(name))
                .orElseThrow(() -> new Refusal("no-account", "there is no account " + name));
    }

    private static Account add(Writes state, Account account, long cents) {
        return state.put(ACCOUNTS, new Account(account.name(), account.cents() + cents));
    }

    private static long total(Reads state) {
        return state.list(ACCOUNTS.all()).stream().mapToLong(Account::cents).sum();
    }
}
