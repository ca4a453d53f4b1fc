package io.quorate.tests.tables;

import io.quorate.statemachine.route.MessageSender;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** The network of a courier whose peers come from one log and have no standbys. It collects the reported losses. */
abstract class OneLogNetwork implements MessageSender.Network {
    static final UUID LOG = new UUID(0, 1);

    final List<String> reported = new ArrayList<>();

    long journalLimitBytes = Long.MAX_VALUE;

    @Override
    public long journalLimitBytes() {
        return journalLimitBytes;
    }

    @Override
    public long wallClockMillis() {
        return 0;
    }

    @Override
    public CompletableFuture<Optional<UUID>> logOf(ShardId shard) {
        return CompletableFuture.completedFuture(Optional.of(LOG));
    }

    @Override
    public CompletableFuture<Optional<Lsn>> confirmedByStandbys(ShardId shard) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public CompletableFuture<Void> reportLoss(UUID id, String description) {
        return CompletableFuture.runAsync(() -> reported.add(description), Runnable::run);
    }
}
