package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.store.NewObject;
import io.quorate.wal.stripe.store.Rebuild;
import io.quorate.wal.stripe.store.StripedStore;
import io.quorate.wal.stripe.store.Survey.Condition;
import io.quorate.wal.stripe.store.TooFewNodesException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Files are striped over eight real processes for minutes, while any two of these at a time are killed, with or without their disks, come back and
 * are given what they lack. Every file that was acknowledged is read byte for byte after each loss, and all at the end.
 */
@Tag("chaos")
class RaidEnduranceTest {
    private static final Duration LENGTH = Duration.ofMinutes(Integer.getInteger("chaos.minutes", 10));
    private static final ShardId SHARD = new ShardId("files");
    private static final List<String> FORMS = List.of("raid6:4+2", "rs:3+2", "raid1:3");
    private static final int VOTERS = 5;
    private static final int NODES = 8;
    private static final int MOST_FILES = 12;
    private static final List<String> JVM = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private final long seed = Long.getLong("chaos.seed", System.nanoTime());
    private final Random random = new Random(seed);
    /** Names to lengths; the content is a function of both. */
    private final Map<String, Integer> files = new TreeMap<>();

    private final Set<String> refusedFiles = new TreeSet<>();
    private int written;

    private static final class Content extends InputStream {
        private final SplittableRandom bytes;
        private int left;

        Content(String name, int length) {
            this.bytes = new SplittableRandom(name.hashCode());
            this.left = length;
        }

        @Override
        public int read() {
            return left-- > 0 ? bytes.nextInt(256) : -1;
        }
    }

    private interface Work<T> {
        T with(StripedStore store) throws IOException;
    }

    /** By a client that knows the nodes that there are now. */
    private static <T> T with(ClusterAdmin admin, Work<T> work) throws IOException {
        try (ClusterObjects objects = admin.objects(SHARD)) {
            return work.with(objects.store());
        }
    }

    @Test
    void whateverIsLostTwoAtATimeIsGivenBack(@TempDir Path directory) throws Exception {
        ProcessCluster processes = ProcessCluster.open(directory.resolve("nodes"), false);
        Report report = Report.begin("raid", seed);
        int rounds = 0;
        try (NodeProcesses nodes = new NodeProcesses(processes, NODES, JVM, "");
                ClusterAdmin admin = ClusterAdmin.of(nodes.addresses(VOTERS).toArray(String[]::new))) {
            nodes.found(admin, VOTERS, NODES);
            admin.typed()
                    .createShard(
                            SHARD, LogApplication.NAME, NodeProcesses.ids(1, VOTERS), VOTERS, SuiteEngine.consensus());
            long end = System.nanoTime() + LENGTH.toNanos();
            while (System.nanoTime() - end < 0) {
                round(nodes, admin, processes.directory());
                rounds++;
            }
            checkAll(admin);
            assertThat(with(admin, store -> store.scrub(0, progress -> {})).findings())
                    .as("seed %s", seed)
                    .isEmpty();
        }
        report.add(String.format(
                "%d rounds of losses, %d of %d files acknowledged", rounds, written - refusedFiles.size(), written));
        assertThat(files).isNotEmpty();
    }

    /** A chunk had five seconds once, and a file of any length was given up for one that took longer. */
    @Test
    void aNodeThatStallsForSecondsDoesNotEndAWrite(@TempDir Path directory) throws Exception {
        try (NodeProcesses nodes =
                        new NodeProcesses(ProcessCluster.open(directory.resolve("nodes"), false), 2, JVM, "");
                ClusterAdmin admin = ClusterAdmin.of(nodes.address(1))) {
            nodes.found(admin, 1, 2);
            admin.typed().createShard(SHARD, LogApplication.NAME, NodeProcesses.ids(1, 1), 1, SuiteEngine.consensus());
            InputStream stall = new InputStream() {
                @Override
                public int read() {
                    nodes.process(2).pause();
                    CompletableFuture.delayedExecutor(8, TimeUnit.SECONDS).execute(nodes.process(2)::resume);
                    return -1;
                }
            };
            NewObject wanted = new NewObject("a", new StripeForm(Redundancy.parse("raid1:2"), 4096), Optional.empty());
            InputStream content = new SequenceInputStream(stall, new Content("a", 100_000));
            assertThat(with(admin, store -> store.write(wanted, content)).held())
                    .hasSize(2);
        }
    }

    private void round(NodeProcesses nodes, ClusterAdmin admin, Path directory) throws Exception {
        List<Integer> lost =
                random.ints(1, NODES + 1).distinct().limit(2).boxed().toList();
        CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 3; i++) {
                write(admin);
            }
        });
        Executor atAnyMoment = CompletableFuture.delayedExecutor(random.nextInt(2000), TimeUnit.MILLISECONDS);
        CompletableFuture.runAsync(() -> lost.forEach(nodes::kill), atAnyMoment).join();
        writing.join();
        checkAll(admin);
        for (int node : lost) {
            boolean erased = random.nextBoolean();
            if (erased) { // a voter keeps its log: to replace it is another test's matter
                Path data = directory.resolve(NodeProcesses.name(node) + "-data");
                DurableFiles.deleteTree(node > VOTERS ? data : data.resolve("chunks"));
            }
            nodes.restart(node);
            nodes.awaitListening(node);
            if (erased && node > VOTERS) {
                admin.addNode(nodes.address(node));
            }
        }
        Rebuild.Report rebuilt =
                with(admin, store -> store.rebuild(new Rebuild.Plan(Set.of(), Set.of(), 0), progress -> {}));
        assertThat(rebuilt.left()).as("seed %s", seed).isEmpty();
        with(admin, store -> {
            var survey = store.survey();
            assertThat(survey.objects().published())
                    .as("seed %s", seed)
                    .allSatisfy(object -> assertThat(survey.count(object, Condition.HELD))
                            .isEqualTo(object.seats().size()));
            assertThat(survey.objects().published())
                    .as("seed %s", seed)
                    .noneMatch(object -> refusedFiles.contains(object.name()));
            return store.collect();
        });
    }

    private synchronized void write(ClusterAdmin admin) {
        String name = "file-" + written++;
        int length = random.nextInt(8 << 20);
        StripeForm form = new StripeForm(Redundancy.parse(FORMS.get(random.nextInt(FORMS.size()))), 256 << 10);
        NewObject whole = new NewObject(name, form, Optional.empty());
        NewObject wanted = random.nextBoolean() ? whole : whole.besideACopy();
        try {
            with(admin, store -> store.write(wanted, new BufferedInputStream(new Content(name, length))));
            files.put(name, length);
            if (files.size() > MOST_FILES) {
                String oldest = files.keySet().iterator().next();
                files.remove(oldest);
                with(admin, store -> {
                    store.delete(store.find(oldest).orElseThrow());
                    return oldest;
                });
            }
        } catch (TooFewNodesException refused) {
            refusedFiles.add(name);
        } catch (IOException e) {
            throw new AssertionError("seed " + seed, e);
        }
    }

    private void checkAll(ClusterAdmin admin) throws IOException {
        for (Map.Entry<String, Integer> file : files.entrySet()) {
            StripedObject object =
                    with(admin, store -> store.find(file.getKey())).orElseThrow();
            boolean equal = with(admin, store -> {
                try (InputStream there = new BufferedInputStream(store.read(object));
                        InputStream original = new Content(file.getKey(), file.getValue())) {
                    int next;
                    do {
                        next = original.read();
                        if (there.read() != next) {
                            return false;
                        }
                    } while (next >= 0);
                    return true;
                }
            });
            assertThat(equal).as("%s, seed %s", file.getKey(), seed).isTrue();
        }
    }
}
