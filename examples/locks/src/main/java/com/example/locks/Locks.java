package com.example.locks;

import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import java.nio.file.Path;

/** Gives each replica a table of locks. */
public final class Locks implements StatefulApplication {
    @Override
    public String name() {
        return "locks";
    }

    @Override
    public int version() {
        return 2;
    }

    @Override
    public int oldestVersion() {
        return 1;
    }

    @Override
    public OwnState open(ShardId shard, Path directory) {
        return new LockTable();
    }
}
