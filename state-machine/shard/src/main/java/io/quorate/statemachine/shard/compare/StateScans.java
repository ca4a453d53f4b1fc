package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.apply.StateReader;
import io.quorate.statemachine.store.own.OwnStateStore;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.ReplicaProblem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** A node's side of the {@link StateComparison}s in which its replicas take part. Used by one thread. */
final class StateScans {
    private static final int MAX_SCANS = 64;

    private final ReplicaComparisons.Host host;
    private final Map<UUID, ComparedReplica> replicas;
    private final Executor fast;
    private final Executor slow;
    private final CpuShortage cpu;
    private final Map<UUID, StateScan> scans = new HashMap<>();

    StateScans(
            ReplicaComparisons.Host host,
            Map<UUID, ComparedReplica> replicas,
            Executor fast,
            Executor slow,
            CpuShortage cpu) {
        this.host = host;
        this.replicas = replicas;
        this.fast = fast;
        this.slow = slow;
        this.cpu = cpu;
    }

    Bytes answer(CompareCalls.Request request) {
        try {
            return Decoder.decode(
                    "a step of a comparison",
                    request.body(),
                    in -> request.kind() == CompareCalls.Kind.BUILD
                            ? build(in.uuid())
                            : step(request.kind(), in.uuid(), in.uuid(), in).encode());
        } catch (ReadUnavailableException | StateStoreException | UncheckedIOException e) {
            return ScanState.failed(e.getMessage()).encode();
        }
    }

    private Bytes build(UUID group) {
        return Bytes.utf8(Optional.ofNullable(replicas.get(group))
                .flatMap(replica -> replica.pins.ownState())
                .map(OwnStateStore::build)
                .orElse(""));
    }

    private void start(StateScan scan, boolean throttled) {
        Executor shared = throttled ? slow : fast;
        (scan.replica.pins.keepsOwnState() ? scan.replica.ownScans : shared).execute(() -> scan.run(throttled, cpu));
    }

    private ScanState step(CompareCalls.Kind kind, UUID group, UUID id, Decoder in) {
        if (kind == CompareCalls.Kind.PIN || kind == CompareCalls.Kind.PIN_OWN) {
            Optional.ofNullable(scans.remove(id)).ifPresent(StateScan::close);
            if (scans.size() >= MAX_SCANS) {
                throw StateReader.unavailable("its node takes part in " + MAX_SCANS + " comparisons already");
            }
            String shard = in.text();
            long index = in.number();
            Optional<String> build = kind == CompareCalls.Kind.PIN ? Optional.empty() : Optional.of(in.text());
            boolean background = build.isPresent() && in.flag();
            ComparedReplica replica = replicas.get(group);
            Optional<ReplicaProblem> obstacle =
                    replica != null && replica.isServed() ? replica.health.failure() : Optional.of(absence(shard));
            if (obstacle.isPresent()) {
                return ScanState.failed(obstacle.get());
            }
            scans.put(
                    id,
                    replica.pins.keepsOwnState()
                            ? pinOwn(replica, index, build, background)
                            : new StateScan(replica, index, true));
        }
        StateScan scan = scans.get(id);
        if (scan == null) {
            throw StateReader.unavailable("its node has restarted, or has too little disk space to keep a snapshot");
        }
        if (kind == CompareCalls.Kind.SCAN) {
            boolean throttled = in.flag();
            start(scan, throttled);
        } else if (kind == CompareCalls.Kind.SCAN_RANGE) {
            scan.limitTo(new KeyRange(in.bytes(), in.number()));
            start(scan, true);
        } else if (kind == CompareCalls.Kind.FINISH) {
            scans.remove(id).close();
            judge(
                    scan,
                    in.list(from -> Map.entry(PeerId.parse(from.text()), from.text())).stream()
                            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
        }
        return scan.state();
    }

    /** @param build empty if the coordinator has not learned this replica's build */
    private static StateScan pinOwn(ComparedReplica replica, long index, Optional<String> build, boolean background) {
        OwnStateStore own = replica.pins.ownState().orElseThrow(() -> StateReader.unavailable("its state is closed"));
        if (build.isEmpty() && own.isAheadOfItsShard()) {
            throw StateReader.unavailable(
                    "its application is newer than the shard's apply version, and the node that compares"
                            + " runs a release that cannot tell builds apart");
        }
        if (build.isPresent() && !build.get().equals(own.build())) {
            throw StateReader.unavailable("it was reopened meanwhile");
        }
        if (background && !own.backoff().allows(System.nanoTime())) {
            throw StateReader.unavailable("its last digest made writes wait too long");
        }
        // A digest at a later position than the others' would make writes wait for nothing.
        boolean missed = index >= 0 && replica.pins.index() > index;
        return new StateScan(replica, missed ? Long.MAX_VALUE : index, build.isPresent());
    }

    private ReplicaProblem absence(String shard) {
        return host.kept().list().stream()
                .filter(kept -> kept.shard().name().equals(shard))
                .map(kept -> kept.cause() == SetAsideReplica.Cause.DIFFERENCE
                        ? new ReplicaProblem(ReplicaProblem.Kind.DIVERGED, kept.reason())
                        : ReplicaProblem.failed(kept.reason()))
                .findAny()
                .orElse(ReplicaProblem.failed("its node does not have the shard"));
    }

    /** Each replica decides by the members that it has now, because they may have changed during a long scan. */
    private void judge(StateScan scan, Map<PeerId, String> digests) {
        ComparedReplica replica = scan.replica;
        List<Peer> members = replica.shard.status().peers();
        List<PeerId> holders = members.stream()
                .filter(peer -> peer.role().holdsData())
                .map(Peer::id)
                .toList();
        digests.keySet().retainAll(holders);
        if (!scan.mayJudge || !digests.containsKey(host.self()) || !replica.isServed()) {
            return;
        }
        Optional<String> majority = Verdicts.majorityDigest(members, digests);
        boolean disputed = majority.isEmpty() && Set.copyOf(digests.values()).size() > 1;
        Optional<Bytes> next = scan.next();
        if (scan.rangeStart().isPresent()) { // Any replica may coordinate the next range.
            replica.bookmark.write(next.orElse(Bytes.EMPTY));
        }
        try {
            if (majority.isPresent() && !majority.get().equals(digests.get(host.self()))) {
                replica.stop(
                        "its state at LSN "
                                + scan.state().digest().orElseThrow().applied()
                                + " is not that of the majority; check its disk, and that the application's apply is deterministic");
            } else if (disputed) {
                replica.dispute();
            } else if (majority.isPresent() || digests.size() == holders.size()) {
                replica.agreed(scan.rangeStart().orElse(Bytes.EMPTY), next);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Releases the snapshots whose coordinator is gone. A snapshot keeps overwritten data, so a full disk releases all. */
    void expire() {
        for (UUID id : List.copyOf(scans.keySet())) {
            if (scans.get(id).isAbandoned() || host.disk().isFull()) {
                scans.remove(id).close();
            }
        }
    }
}
