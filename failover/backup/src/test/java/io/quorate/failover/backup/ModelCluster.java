package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.backup.BackupManifest.SavedState;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.statemachine.store.replica.LogRun;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedState;
import io.quorate.wal.stripe.StripeForm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Stands for the shards and the metadata of a cluster, under the real schedule. Each write adds a row of its own, so a state tells which
 * writes it has.
 */
final class ModelCluster {
    static final Duration EVERY = Duration.ofHours(1);
    static final ShardId ORDERS = new ShardId("orders");
    static final ShardId CARTS = new ShardId("carts");

    /** A shard at one moment. */
    record Shard(Generation generation, LogHistory history, List<String> writes) {}

    /** What disk images of all nodes hold. */
    record Image(ScheduleState metadata, Map<ShardId, Shard> shards) {}

    final ClusterId id;
    /** What each backup has copied, by its id. */
    final Map<UUID, Map<ShardId, List<String>>> copied = new HashMap<>();

    final List<PossibleLoss> losses = new ArrayList<>();
    final Set<String> files = new TreeSet<>();
    ScheduleState metadata = ScheduleState.NONE;
    List<String> gaps = List.of();
    long readBytes = Long.MAX_VALUE;
    int leader;

    private final ArchiveStore store;
    private final AtomicLong clock;
    private final Map<ShardId, Shard> shards = new TreeMap<>(Comparator.comparing(ShardId::value));
    private final Map<String, ScheduleWorker> workers = new HashMap<>();
    private long serial;
    private final Map<String, List<String>> writesAtPath = new HashMap<>();

    ModelCluster(int number, ArchiveStore store, AtomicLong clock) {
        this.id = new ClusterId(new UUID(number, 0));
        this.store = store;
        this.clock = clock;
    }

    private UUID newId() {
        return new UUID(id.value().getMostSignificantBits(), ++serial);
    }

    Set<ShardId> shards() {
        return shards.keySet();
    }

    Map<ShardId, List<String>> data() {
        return shards.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, shard -> shard.getValue().writes()));
    }

    /** Creates the shard if there is none. */
    void write(ShardId name) {
        Shard shard = shards.computeIfAbsent(
                name, any -> new Shard(new Generation(++serial), LogHistory.of(newId()), List.of()));
        List<String> writes = new ArrayList<>(shard.writes());
        writes.add(String.format(Locale.ROOT, "%d-%06d", id.value().getMostSignificantBits(), ++serial));
        shards.put(name, new Shard(shard.generation(), shard.history(), List.copyOf(writes)));
    }

    void remove(ShardId name) {
        shards.remove(name);
    }

    /** Continues a shard from a survivor that lacks its last writes. */
    void recover(ShardId name, int lostWrites) {
        shards.computeIfPresent(name, (any, shard) -> {
            long floor = shard.history()
                    .lives()
                    .get(shard.history().life() - 1)
                    .after()
                    .value();
            int kept = (int) Math.max(Math.max(1, floor), shard.writes().size() - lostWrites);
            return new Shard(
                    new Generation(++serial),
                    shard.history().promoted(newId(), new Lsn(kept), false),
                    shard.writes().subList(0, kept));
        });
    }

    Image image() {
        return new Image(metadata, Map.copyOf(shards));
    }

    /** Takes only one shard back, as if its nodes were not those of the metadata. */
    void rollBack(Image image, ShardId shard) {
        shards.computeIfPresent(
                shard,
                (name, now) -> Optional.ofNullable(image.shards().get(name))
                        .filter(old -> old.generation().equals(now.generation()))
                        .orElse(now));
    }

    void rollBack(Image image) {
        leader++;
        metadata = image.metadata();
        shards.clear();
        shards.putAll(image.shards());
    }

    BackupPlace place() {
        return new BackupPlace(store, Optional.empty(), PlaceService.silent());
    }

    /** Does what {@code backup schedule} does. */
    BackupScheduleAdmin.Plan schedule(Optional<Duration> every, Optional<Integer> keep) throws IOException {
        ScheduleOps.Marker marker = new ScheduleOps.Marker(newId(), store.toString());
        place().mark(BackupPlace.Purpose.SCHEDULE, marker.id(), id);
        BackupScheduleAdmin.Plan plan = BackupScheduleAdmin.plan(
                marker.place(),
                every,
                keep,
                metadata.schedule().map(stored -> stored.wanted().schedule()),
                PlaceSurvey.of(place()).conditions(clock.get()).stream()
                        .filter(found -> found.backup().scheduled())
                        .toList());
        metadata = metadata.declare(
                Optional.of(new ScheduleOps.Wanted(
                        marker,
                        plan.schedule().every().toMillis(),
                        plan.schedule().keep())),
                clock.get());
        return plan;
    }

    BackupScheduleAdmin.Plan schedule(int keep) throws IOException {
        return schedule(Optional.of(EVERY), Optional.of(keep));
    }

    /** Writes to a shard, lets a period pass, and runs the schedule. */
    void run() {
        write(ORDERS);
        clock.addAndGet(EVERY.toMillis());
        work();
    }

    /** Does the work that the leader's loop would start now. */
    void work() {
        work(leader);
    }

    void work(int term) {
        if (metadata.schedule().isEmpty()) {
            return;
        }

        ScheduleOps.Wanted schedule = metadata.schedule().get().wanted();
        String duty = term + " " + schedule;
        ScheduleWorker worker = Optional.ofNullable(workers.remove(duty))
                .orElseGet(() -> new ScheduleWorker(
                        "n" + term, new WatchedStore(store.toString(), () -> store), Optional.empty()));
        ScheduleWorker.Outcome outcome = worker.work(new Leader(term), metadata, readBytes);
        workers.put(duty, worker);
        if (term == leader && metadata.has(schedule)) {
            metadata = outcome.change().apply(metadata);
        }
    }

    /** Does what {@code backup create} does, with no shard. */
    void createPlain() throws IOException {
        int number = place().begin(id);
        UUID backup = newId();
        copied.put(backup, Map.of());
        place().commit(number, manifest(backup, clock.get(), List.of(), false));
    }

    List<ClusterFinding> findings() {
        return ScheduleFindings.of(metadata, Optional.empty(), clock.get());
    }

    List<String> codes() {
        return findings().stream().map(finding -> finding.code().toString()).toList();
    }

    /** Reads a backup as a restore does, and returns the writes of each shard. */
    static Map<ShardId, List<String>> read(StoredBackup backup) throws IOException {
        Map<ShardId, List<String>> data = new HashMap<>();
        for (SavedShard shard : backup.manifest().shards()) {
            data.put(
                    shard.name(),
                    SampleStates.read(backup.open(shard, bytes -> {})).stream()
                            .filter(part -> part.range().keyspace() == 0)
                            .flatMap(part -> part.rows().stream())
                            .map(row -> row.key().utf8())
                            .filter(key -> !key.equals("constant"))
                            .toList());
        }
        return data;
    }

    private BackupManifest manifest(UUID backup, long startedMillis, List<SavedShard> saved, boolean scheduled) {
        return new BackupManifest(
                backup,
                id,
                startedMillis,
                saved,
                Map.of(),
                Map.of(),
                Optional.empty(),
                List.of(),
                gaps,
                scheduled,
                metadata.declaration(),
                Optional.empty(),
                List.of());
    }

    private final class Leader implements ScheduledRun.Cluster {
        private final int term;

        Leader(int term) {
            this.term = term;
        }

        @Override
        public ClusterId id() {
            return id;
        }

        @Override
        public long nowMillis() {
            return clock.get();
        }

        @Override
        public boolean isDeposed() {
            return term != leader;
        }

        @Override
        public BackupManifest copy(BackupPlace place, CopyReceipts receipts, BackupBase base, BackupReport report)
                throws IOException {
            UUID backup = newId();
            Map<ShardId, Shard> now = Map.copyOf(shards);
            Map<ShardId, List<String>> writes = new HashMap<>(data());
            copied.put(backup, writes);
            List<SavedShard> saved = new ArrayList<>();
            for (ShardId name : List.copyOf(shards.keySet())) {
                ShardInventory.Source source = new ShardInventory.Source(
                        name,
                        ShardDescriptor.groupId(id, name, now.get(name).generation()),
                        false,
                        now.get(name).history(),
                        List.of(),
                        false);
                Optional<SavedShard> inherited = receipts.inherited().stream()
                        .filter(receipt -> receipt.source().equals(source))
                        .map(CopyReceipts.Receipt::shard)
                        .findFirst();
                if (inherited.isPresent()) {
                    saved.add(inherited.get());
                    writes.put(
                            name,
                            writesAtPath.get(
                                    inherited.get().state().orElseThrow().path()));
                    continue;
                }
                String path = place.folder(receipts.number()).prefix() + receipts.nextPath(name);
                writesAtPath.put(path, writes.get(name));
                SavedState state;
                try {
                    state = save(base.writer(place.root(), path, name), path, now.get(name));
                } catch (ArchiveDamagedException e) {
                    place.root().below(path).clear();
                    state = save(
                            BackupBase.none(base.startedMillis()).writer(place.root(), path, name),
                            path,
                            now.get(name));
                }
                List<BackupManifest.SavedFile> empty = files.stream()
                        .map(file -> new BackupManifest.SavedFile(
                                file,
                                new StripeForm(Redundancy.parse("raid1:2"), 1 << 16),
                                path + "/file-1",
                                0,
                                0,
                                base.startedMillis()))
                        .toList();
                Peer member = new Peer(PeerId.parse("n1.0000000000000001"), "127.0.0.1:1", Role.VOTER);
                ShardDescriptor descriptor =
                        new ShardDescriptor(id, name, now.get(name).generation(), "kv", List.of(member));
                saved.add(new SavedShard(descriptor, false, Optional.of(state), empty, Optional.empty(), List.of()));
                receipts.add(
                        path,
                        new CopyReceipts.Receipt(
                                receipts.run(),
                                base.startedMillis(),
                                source,
                                saved.get(saved.size() - 1),
                                gaps,
                                Optional.empty()));
            }
            return manifest(backup, base.startedMillis(), saved, true);
        }

        private SavedState save(LayerWriter writer, String path, Shard shard) throws IOException {
            SortedMap<Bytes, Bytes> rows = new TreeMap<>();
            rows.put(Bytes.utf8("constant"), Bytes.utf8("x".repeat(2000)));
            shard.writes().forEach(write -> rows.put(Bytes.utf8(write), Bytes.utf8("the value of " + write)));
            for (ShippedState part : SampleStates.parts(
                    rows,
                    new ShippedState.Copy(
                            1, shard.history(), new Lsn(shard.writes().size()), 0, 0))) {
                writer.add(part);
            }
            // Each write has an epoch of its own.
            LogChain chain = new LogChain(
                    0,
                    shard.writes().size(),
                    IntStream.rangeClosed(1, shard.writes().size())
                            .mapToObj(index -> {
                                long hash = shard.writes().get(index - 1).hashCode();
                                return new LogRun(index, index, hash, index, hash, hash);
                            })
                            .toList());
            return new SavedState(
                    path,
                    "",
                    1,
                    Optional.of(writer.finish()),
                    0,
                    Optional.of(writer.position()
                            .with(Optional.of(
                                    LogChain.write(new Encoder(), chain).toBytes()))));
        }

        @Override
        public ScheduleOps.Permit confirm(ScheduleOps.Confirm seen) {
            if (term != leader) {
                throw new AdminException("NOT_LEADER", "this node is deposed");
            }
            metadata = metadata.reconcile(seen, clock.get());
            return metadata.permit(seen.schedule(), losses);
        }
    }
}
