package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.statemachine.store.own.OwnStores;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shards of a node that are being {@link Preload preloaded}. Thread-safe; {@link ShardLives} says when one begins and ends, one change at a
 * time.
 */
public final class PreloadTable {
    private static final Logger log = LoggerFactory.getLogger(PreloadTable.class);

    private final HostSettings config;
    private final HostDirectory directory;
    private final DiskGuard disk;
    private final Map<UUID, Preload> open = new ConcurrentHashMap<>();
    private volatile boolean closed;

    PreloadTable(HostSettings config, HostDirectory directory, DiskGuard disk) {
        this.config = config;
        this.directory = directory;
        this.disk = disk;
    }

    /** A running preload continues. After a failure or a restart, or at another apply version, it begins again. */
    synchronized void begin(ShardDescriptor descriptor) throws IOException {
        UUID group = descriptor.groupId();
        Preload before = open.get(group);
        if (before != null && !before.hasEnded() && before.descriptor().applyVersion() == descriptor.applyVersion()) {
            return;
        }
        end(group);
        try {
            Application application = config.newApplication(descriptor.application());
            StateStore store =
                    OwnStores.of(config.stores(), application, descriptor).openToLoad(directory.live(group));
            open.put(group, new Preload(descriptor, OwnStores.bind(application, store), store));
        } catch (StateStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        if (closed) {
            end(group);
        }
    }

    /**
     * Reserves a preload for the restores of one source, because the first part of a state replaces an unfinished other one.
     *
     * @param nowNanos from {@link System#nanoTime}
     * @return false while a restore from another source is sending to it
     */
    public synchronized boolean claim(ShardDescriptor descriptor, String source, long nowNanos) {
        Preload preload = open.get(descriptor.groupId());
        return preload == null || preload.claim(source, nowNanos);
    }

    /**
     * Applies what a restore has sent; empty if its shard is not being preloaded here. Blocking. A primary's leader, which names its epoch, is not
     * heard: it would take the answer for a promise that its entries are durable.
     */
    public Optional<ShipAnswer> take(ShipRequest request) {
        return open.values().stream()
                .filter(preload -> request.epoch() == 0)
                .filter(preload -> preload.descriptor().shard().equals(request.shard()))
                .findFirst()
                .map(preload -> take(preload, request));
    }

    /** The same for one life of the shard. */
    public Optional<ShipAnswer> take(UUID group, ShipRequest request) {
        return Optional.ofNullable(open.get(group)).map(preload -> take(preload, request));
    }

    private ShipAnswer take(Preload preload, ShipRequest request) {
        if (disk.isFull()) {
            return ShipAnswer.refused(RejectReason.DISK_FULL, disk.message());
        }
        long room = disk.receivableBytes() - request.record().length();
        if (room < Preload.MAX_UNWRITTEN_BYTES && room < preload.unwrittenBytes()) {
            discard(
                    preload,
                    "shard " + preload.descriptor().shard() + " does not fit on the disk of "
                            + directory.self().node() + "; free some space, or restore it to other nodes");
        }
        return preload.take(request.record());
    }

    /** Frees the space of a preload that cannot be finished, which the node's other shards need. */
    private synchronized void discard(Preload preload, String reason) {
        UUID group = preload.descriptor().groupId();
        try {
            if (open.get(group) == preload && preload.giveUp(reason)) {
                DurableFiles.deleteTree(directory.live(group));
            }
        } catch (IOException e) {
            log.warn(
                    "[{}/{}] cannot delete an unfinished restore",
                    directory.self(),
                    preload.descriptor().shard(),
                    e);
        }
    }

    /** Returns the versions of what a shard was sent here; empty if it is not being preloaded. */
    public Optional<LogVersions> versions(ShardDescriptor descriptor) {
        return Optional.ofNullable(open.get(descriptor.groupId())).map(Preload::versions);
    }

    /**
     * Makes durable what a shard was sent here. Blocking.
     *
     * @return a fingerprint, which is the same on members that have the same
     */
    public String seal(ShardDescriptor descriptor) throws IOException {
        Preload preload = open.get(descriptor.groupId());
        if (preload == null) {
            throw new IOException("shard " + descriptor.shard() + " is not being preloaded here");
        }
        try {
            return preload.seal(directory.firstState(descriptor.groupId()));
        } catch (StateStoreException e) {
            discard(preload, e.getMessage());
            end(descriptor.groupId());
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Ends a preload, so that what it sealed stays as it is.
     *
     * @param fingerprint of the state on which the shard is bootstrapped; empty if it has none
     * @throws IOException if it sealed anything else: this replica would differ from the others
     */
    void endWith(ShardDescriptor descriptor, Optional<String> fingerprint) throws IOException {
        end(descriptor.groupId());
        Optional<String> sealed = directory.firstState(descriptor.groupId()).fingerprint();
        if (!sealed.equals(fingerprint)) {
            throw new IOException(
                    "shard " + descriptor.shard() + " begins with the state " + fingerprint.orElse("that is empty")
                            + ", and " + directory.self() + " has " + sealed.orElse("none"));
        }
    }

    /** Ends the preload of a member that joins instead. Its sealed state stays only if the shard was bootstrapped on it. */
    void endKeeping(ShardDescriptor descriptor, Optional<String> fingerprint) throws IOException {
        end(descriptor.groupId());
        FirstState sealed = directory.firstState(descriptor.groupId());
        if (fingerprint.isEmpty() || !fingerprint.equals(sealed.fingerprint())) {
            sealed.delete();
        }
    }

    /**
     * Nothing if there is no such preload.
     *
     * @throws IOException if what is under way does not end within seconds; may be repeated
     */
    synchronized void end(UUID group) throws IOException {
        Preload preload = open.get(group);
        if (preload != null && !preload.close()) {
            throw new IOException("shard " + preload.descriptor().shard()
                    + " is still being written to; if that lasts, its application hangs: restart " + directory.self());
        }
        open.remove(group);
    }

    /** A store that is still in use is closed by who uses it. */
    void close() {
        closed = true;
        open.values().forEach(Preload::close);
    }
}
