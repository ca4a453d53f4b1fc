package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Flips, truncates and deletes each kind of file that it finds in a data directory. Each restart damages one file of every shard. */
@Tag("chaos")
class DamagedFilesTest {
    private final DamagedCluster cluster = new DamagedCluster();
    private final Set<String> covered = new LinkedHashSet<>();

    @BeforeEach
    void createShards() {
        for (int i = 0; i < 3; i++) {
            cluster.create("paxos" + i, "paxos", "kv");
            cluster.create("gossip" + i, "gossip", "kv");
        }
        cluster.create("own", "raft", OwnKeys.NAME);
        for (int i = 0; i < 5; i++) {
            cluster.create("raft" + i, "raft", "kv");
            cluster.run("slots create raft" + i + " reader");
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void damageOnOneNodeIsRepaired() {
        damageEverything(cluster.nodes.subList(0, 1));
    }

    @Test
    void damageInDifferentShardsOnTwoNodesIsRepaired() {
        damageEverything(cluster.nodes.subList(0, 2));
    }

    private void damageEverything(List<Machine> victims) {
        cluster.write();
        int before;
        do {
            before = covered.size();
            try (ClusterAdmin admin = cluster.admin()) {
                cluster.shards.values().forEach(shard -> admin.typed().checkpoint(shard.shard()));
                if (!covered.contains("raft raft/#/current/log_#-# DELETE")) {
                    closeSegments(admin);
                }
            }
            cluster.write();
            cluster.awaitKeys(3);
            victims.forEach(Machine::stop);
            damageNextFiles(victims);
            System.out.println("damaged: " + covered.stream().skip(before).toList());
            cluster.start(victims);

            cluster.write();
            cluster.awaitKeys(2);
            System.out.println(cluster.run("repair"));
            cluster.discardGossipCopies();
            cluster.acknowledgeLosses();
            cluster.awaitHealthy();
        } while (covered.size() > before);
        cluster.awaitKeys(3);
        cluster.run("verify");
        assertThat(cluster.run("repair --scrub")).contains("nothing needs a repair");
        try (ClusterAdmin admin = cluster.admin()) {
            cluster.shards
                    .values()
                    .forEach(shard -> assertThat(admin.members(shard.shard()).peers())
                            .containsExactlyInAnyOrderElementsOf(shard.peers()));
        }
        for (String kind : List.of(
                "log_#-#",
                "log_inprogress",
                "quorate-vote",
                ".sst",
                "/rows",
                "paxos/log/#.wal",
                "#/log/#.wal",
                "committed/",
                ".shard",
                "NODE",
                "FACTS")) {
            assertThat(covered).as(kind).anyMatch(done -> done.contains(kind) && done.endsWith("DELETE"));
        }
    }

    /** Ratis closes a segment when the term changes. */
    private void closeSegments(ClusterAdmin admin) {
        for (int i = 0; i < 5; i++) {
            ShardId shard = new ShardId("raft" + i);
            boolean onThird = admin.typed().leader(shard).node().value().equals("n3");
            admin.typed().transferLeadership(shard, new NodeId(onThird ? "n2" : "n3"));
        }
    }

    /** Damage to the shared Paxos log would hide that of single Paxos replicas, so it comes after them. */
    private void damageNextFiles(List<Machine> victims) {
        boolean paxosDamaged = false;
        int turn = covered.size();
        for (ShardDescriptor shard : cluster.shards.values()) {
            String name = shard.shard().value();
            String engine = shard.consensus().engine();
            Map<String, Path> files = cluster.filesOf(victims.get(turn++ % victims.size()), name);
            if (name.equals("own")) {
                files.keySet().removeIf(kind -> !kind.contains("/sm/"));
            } else if (!engine.equals(
                    "raft")) { // All engines have the same store, so one file of it stands for the others.
                files.keySet().removeIf(kind -> kind.matches("live|checkpoints/.*(?<!sst)"));
            }
            paxosDamaged |= damageNext(engine, files) && engine.equals("paxos");
        }
        Path directory = victims.get(turn % victims.size()).directory;
        if (!paxosDamaged) {
            damageNext("shared", Harm.kinds(directory, "engines/paxos/.*"));
        }
        damageNext("node", Harm.kinds(directory, "NODE.*"));
        Harm.kinds(directory, "(?!NODE)[^/]*").forEach((kind, file) -> damageNext("node", Map.of(kind, file)));
    }

    private boolean damageNext(String owner, Map<String, Path> files) {
        for (Map.Entry<String, Path> file : files.entrySet()) {
            for (Harm harm : Harm.values()) {
                if (covered.add(owner + " " + file.getKey() + " " + harm)) {
                    harm.apply(file.getValue());
                    return true;
                }
            }
        }
        return false;
    }
}
