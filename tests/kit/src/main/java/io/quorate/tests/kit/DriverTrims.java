package io.quorate.tests.kit;

import io.quorate.topology.route.Route;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.OwnedKeys;

/** Runs the trims of one {@link ShardDriver} to their end. */
final class DriverTrims {
    private DriverTrims() {}

    /** Drops the rows that a half has kept from its split, if it has any. */
    static void finish(ShardDriver half) {
        DrivenLeader leader = half.leader();
        if (leader.canTrim() && leader.replica().machine().ownedKeys().stage() == OwnedKeys.Stage.KEPT) {
            trimFrom(half, DrivenLeader.TRIM_START);
        }
    }

    static void assign(ShardDriver shard, KeysCommand.Operation operation, Route route) {
        shard.checkServing();
        if (!route.shards().contains(shard.shard())) {
            throw new IllegalArgumentException("the route sends no key to shard " + shard.shard() + ": " + route);
        }
        if (!shard.leader().canTrim()) {
            throw new IllegalStateException(
                    "the application has no trim at apply version " + shard.applyVersion() + "; see trimsSinceVersion");
        }
        trimFrom(shard, shard.leader().assignment(operation, route));
    }

    private static void trimFrom(ShardDriver shard, LogRecord start) {
        DrivenLeader leader = shard.leader();
        shard.run(() -> leader.commitOwn(start));
        for (int step = 1; leader.isTrimming(); step++) {
            if (step == ShardDriver.MOST_STEPS) {
                throw new IllegalStateException("the trim has not ended after " + step + " steps");
            }
            shard.run(() -> leader.commitOwn(DrivenLeader.TRIM_STEP));
        }
    }
}
