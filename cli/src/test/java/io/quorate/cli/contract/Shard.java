package io.quorate.cli.contract;

import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.AdminReplies.StandbyProgress;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.subscribe.KvMirror;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A {@code kv} shard with one replica. */
record Shard(LocalCluster site, String name) {
    static Shard create(LocalCluster site, String name) {
        return create(site, name, "n1");
    }

    static Shard create(LocalCluster site, String name, String node) {
        Shard shard = new Shard(site, name);
        shard.ask(admin -> admin.typed().createShard(shard.id(), KvApplication.NAME, List.of(new NodeId(node)), 1));
        return shard;
    }

    ShardId id() {
        return new ShardId(name);
    }

    <T> T ask(Function<ClusterAdmin, T> question) {
        try (ClusterAdmin admin = site.admin()) {
            return question.apply(admin);
        }
    }

    /** Runs a command in the shard's cluster. The first {@code %s} stands for the shard. */
    CopyAnswer command(String line) {
        return CopyAnswer.of(site, line.replaceFirst("%s", name));
    }

    void put(String... keys) {
        try (QuorateClient client = site.client()) {
            KvClient kv = KvClient.of(client.shard(id()));
            for (String key : keys) {
                kv.put(Bytes.utf8(key), Bytes.utf8(key));
            }
        }
    }

    /** Writes more than fits into one object of an archive, so that a first copy takes several steps. */
    void fill() {
        byte[] value = new byte[400_000];
        Random random = new Random(1);
        try (QuorateClient client = site.client()) {
            KvClient kv = KvClient.of(client.shard(id()));
            for (int i = 0; i < 60; i++) {
                random.nextBytes(value);
                kv.put(Bytes.utf8("large" + i), Bytes.wrap(value.clone()));
            }
        }
    }

    /** Returns the LSN of the last put, in a shard that was never restored. */
    long lastWrite() {
        return scan().stream().mapToLong(KvEntry::version).max().orElse(0);
    }

    long end() {
        return ask(admin -> admin.typed().leader(id()).appliedLsn());
    }

    Set<String> keys() {
        return scan().stream()
                .map(entry -> entry.key().utf8())
                .filter(key -> !key.startsWith(KvMirror.POSITIONS))
                .collect(Collectors.toSet());
    }

    private List<KvEntry> scan() {
        boolean standby = ask(admin -> admin.typed().leader(id()).isStandby());
        try (QuorateClient client = site.client()) {
            return KvClient.of(client.shard(id()))
                    .withConsistency(standby ? new ReadConsistency.Eventual() : ReadConsistency.LINEARIZABLE)
                    .scan(KvQuery.prefix(Bytes.EMPTY), 1000);
        }
    }

    Optional<SlotInfo> slot(String slot) {
        return ask(admin -> admin.typed().slots(id())).stream()
                .filter(found -> found.name().equals(slot))
                .findAny();
    }

    /** Waits until the receiver of a slot has taken the log up to now or the sender has failed, and returns true in the second case. */
    boolean isTurnedAway(String slot) {
        long end = slot(slot).orElseThrow().confirmed();
        StandbyProgress progress = await().atMost(LocalCluster.TIMEOUT)
                .until(
                        () -> slot(slot).flatMap(SlotInfo::standby),
                        now -> now.filter(it -> it.failures() > 0 || it.applied() >= end)
                                .isPresent())
                .orElseThrow();
        return progress.applied() < end;
    }

    /** Returns the codes of the findings about this shard, or about its whole cluster. */
    Set<ClusterFinding.Code> findings() {
        return ask(admin -> ClusterStatus.of(NodeModules.calls(admin).everybody())).findings().stream()
                .filter(finding -> finding.shard().isEmpty() || finding.shard().equals(name))
                .map(ClusterFinding::code)
                .collect(Collectors.toSet());
    }

    void remove() {
        ask(admin -> {
            admin.typed().removeShard(id());
            return name;
        });
    }
}
