package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.files.FileCheckpoint;
import io.quorate.wal.io.DiskErrors;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Opens the stores of one replica, and reports the damage that they find. The running state is {@linkplain StateStoreFactory#resume resumed}.
 * What that leaves unread is checked once: before the first opening, or after it if the node is starting. Thread-safe.
 */
final class ReplicaStores implements StateStoreFactory, CheckpointStorage.Checks {
    private final ShardDescriptor shard;
    private final StateStoreFactory plain;
    private final Path running;
    private final ReplicaChecks checks;
    private volatile boolean openedBefore;
    private volatile Resumption resumption;

    /** Opens the running state, as {@link StateStoreFactory#resume} does. */
    interface Resumption {
        StateStore resume(Path live, Optional<Path> checkpoint, Consumer<StateStoreException> onDamage);
    }

    ReplicaStores(ShardDescriptor shard, StateStoreFactory plain, Path running, ReplicaChecks checks) {
        this.shard = shard;
        this.plain = plain;
        this.running = running;
        this.checks = checks;
        this.resumption = plain::resume;
    }

    /** Replaces how the running state is opened. Call it before the first opening. */
    void resumeWith(Resumption other) {
        resumption = other;
    }

    @Override
    public StateStore open(Path live, Optional<Path> checkpoint) {
        if (!live.equals(running)) {
            return plain.open(live, checkpoint);
        }
        try {
            if (!openedBefore && checkpoint.filter(plain::defersChecks).isPresent() && !checks.tryDefer(shard)) {
                verify(checkpoint.get(), bytes -> {});
            }
            StateStore store = resumption.resume(live, checkpoint, this::report);
            openedBefore = true;
            return store;
        } catch (StateStoreException e) {
            if (openedBefore) {
                report(e);
            }
            throw e;
        }
    }

    @Override
    public StateStore resume(Path live, Optional<Path> checkpoint, Consumer<StateStoreException> onDamage) {
        return live.equals(running) ? open(live, checkpoint) : plain.resume(live, checkpoint, onDamage);
    }

    @Override
    public void verify(Path checkpoint, LongConsumer bytesRead) {
        plain.verify(checkpoint, bytesRead);
    }

    @Override
    public boolean maySend() {
        return checks.maySend(shard);
    }

    @Override
    public boolean keepsFallback() {
        return checks.keepsFallback(shard.groupId());
    }

    @Override
    public void verifyReceived(Path checkpoint) {
        try {
            if (!FileCheckpoint.hasPartsIn(checkpoint) && plain.defersChecks(checkpoint)) {
                verify(checkpoint, bytes -> {});
            }
        } catch (StateStoreException e) {
            report(e);
            throw e;
        }
    }

    @Override
    public void sending() {
        checks.sending(shard);
    }

    private void report(StateStoreException failure) {
        if (DiskErrors.isDamage(failure)) {
            checks.found(shard, failure.getMessage());
        }
    }
}
