package io.quorate.cli.demo;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.text.CountedStreams;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.store.NewObject;
import io.quorate.wal.stripe.store.Rebuild;
import io.quorate.wal.stripe.store.Scrub;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Runs the demonstration of striped files: six processes, a file striped over them, two of them killed and their disks erased, the file read
 * all the same, what was lost rebuilt on two spares, and everything checked. It ends by itself, whatever hangs.
 */
public final class RaidDemo extends LimitedRun<RaidReport> {

    private static final ShardId SHARD = new ShardId("demo");
    private static final StripeForm FORM = new StripeForm(Redundancy.parse("raid6:4+2"), 1 << 20);
    private static final int NODES = 6;
    private static final List<Integer> KILLED = List.of(3, 6);
    private static final List<Integer> SPARES = List.of(7, 8);

    private final Path file;

    public RaidDemo(Path file, DemoProgress progress) {
        super(NODES + SPARES.size(), progress);
        this.file = file;
    }

    @Override
    RaidReport steps(NodeProcesses cluster, ClusterAdmin admin, Optional<String> kept)
            throws IOException, InterruptedException {
        progress.step("starting six nodes");
        cluster.found(admin, 3, NODES);
        admin.typed().createShard(SHARD, "log", NodeProcesses.ids(1, 3), 3);
        progress.step("striping " + Files.size(file) + " bytes as " + FORM.redundancy());
        StripedObject object;
        try (ClusterObjects objects = admin.objects(SHARD);
                InputStream content = open()) {
            object = objects.store().write(new NewObject("file", FORM, Optional.empty()), content);
        }
        SlowMembers.await(admin, SHARD);
        progress.step("killing " + String.join(" and ", names(KILLED)) + " with -9, and erasing their disks");
        for (int node : KILLED) {
            cluster.kill(node);
            DurableFiles.deleteTree(cluster.dataDirectory(node));
        }
        progress.step("reading the file without them");
        boolean readWithoutThem;
        try (ClusterObjects objects = admin.objects(SHARD)) {
            readWithoutThem = isEqual(objects.store(), object);
        }
        progress.step("starting two spares, " + String.join(" and ", names(SPARES)));
        for (int node : SPARES) {
            cluster.launch(node);
        }
        for (int node : SPARES) {
            cluster.awaitListening(node);
            admin.addNode(cluster.address(node));
        }
        try (ClusterObjects objects = admin.objects(SHARD)) {
            return rebuild(objects.store(), cluster, readWithoutThem, kept);
        }
    }

    private RaidReport rebuild(
            StripedStore store, NodeProcesses cluster, boolean readWithoutThem, Optional<String> kept)
            throws IOException {
        progress.step("rebuilding what was lost");
        Rebuild.Report rebuilt =
                store.rebuild(new Rebuild.Plan(ids(KILLED), ids(SPARES), 0), done -> show(done.doneBytes()));
        progress.step("checking every chunk");
        Scrub.Report scrubbed = store.scrub(0, done -> show(done.doneBytes()));
        StripedObject object = store.find("file").orElseThrow();
        boolean whole = rebuilt.left().isEmpty()
                && scrubbed.findings().isEmpty()
                && object.held().size() == object.seats().size();
        long stored = 0;
        for (int node = 1; node <= NODES + SPARES.size(); node++) {
            stored += KILLED.contains(node)
                    ? 0
                    : bytesBelow(cluster.dataDirectory(node).resolve("chunks"));
        }
        return new RaidReport(
                object.length(),
                FORM.redundancy().toString(),
                names(KILLED),
                readWithoutThem,
                names(SPARES),
                rebuilt.bytes(),
                scrubbed.chunks(),
                Stream.concat(rebuilt.left().stream(), scrubbed.findings().stream())
                        .toList(),
                Math.round(1000.0 * stored / Math.max(1, object.length())) / 1000.0,
                readWithoutThem && whole && isEqual(store, object),
                kept.orElse(null));
    }

    private InputStream open() throws IOException {
        return new BufferedInputStream(CountedStreams.reading(Files.newInputStream(file), this::show), 1 << 20);
    }

    private void show(long doneBytes) {
        progress.detail((doneBytes >> 20) + " MiB done");
    }

    private boolean isEqual(StripedStore store, StripedObject object) throws IOException {
        try (InputStream striped = new BufferedInputStream(store.read(object), 1 << 20);
                InputStream original = open()) {
            int there;
            do {
                there = striped.read();
                if (there != original.read()) {
                    return false;
                }
            } while (there >= 0);
            return true;
        }
    }

    private static long bytesBelow(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(path -> path.toFile().length())
                    .sum();
        }
    }

    private static List<String> names(List<Integer> nodes) {
        return nodes.stream().map(NodeProcesses::name).toList();
    }

    private static Set<NodeId> ids(List<Integer> nodes) {
        return Set.copyOf(names(nodes).stream().map(NodeId::new).toList());
    }
}
