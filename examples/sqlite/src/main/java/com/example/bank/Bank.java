package com.example.bank;

import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import java.nio.file.Path;
import java.sql.SQLException;

/** Gives each replica a SQLite database of accounts. */
public final class Bank implements StatefulApplication {
    @Override
    public String name() {
        return "bank";
    }

    @Override
    public OwnState open(ShardId shard, Path directory) throws SQLException {
        return new Accounts(directory.resolve("bank.db"));
    }
}
