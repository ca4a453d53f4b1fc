package io.quorate.server.support;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** A ZIP archive with the status, settings, recent log, metrics and threads of all nodes that answer. */
public final class DebugBundle {
    /** The files together are no larger, before compression. */
    public static final int MAX_BYTES = 64 << 20;

    private static final int FILES_PER_NODE = 6;

    private final ByteArrayOutputStream archive = new ByteArrayOutputStream();
    private final ZipOutputStream zip = new ZipOutputStream(archive);
    private final Map<String, Integer> omittedLines = new TreeMap<>();
    private final Summary summary;

    /**
     * The content of {@code summary.json}.
     *
     * @param nodes those that have a directory in the archive
     * @param omittedLines by the files that met the size limit
     */
    public record Summary(
            String collected, List<String> nodes, List<NodeGap> gaps, Map<String, Integer> omittedLines) {}

    private DebugBundle(NodeRound round, Consumer<String> progress) throws IOException {
        SupportOps.Limit limit = new SupportOps.Limit(fileBytes(round.nodes().size()));
        add("findings.jsonl", Excerpt.head(BundleStatus.findings(round.status()), limit.bytes()));
        List<String> directories = new ArrayList<>();
        for (Map.Entry<String, NodeStatus> answer : round.nodes().entrySet()) {
            NodeStatus node = answer.getValue();
            String directory = directories.contains(node.node().value())
                    ? node.peer().toString()
                    : node.node().value();
            directories.add(directory);
            progress.accept("collecting from node " + node.node());
            add(directory + "/status.jsonl", Excerpt.head(BundleStatus.of(node), limit.bytes()));
            addReports(round, answer.getKey(), directory, limit);
        }
        Collections.sort(directories);
        summary = new Summary(Instant.now().toString(), directories, round.gaps(), omittedLines);
        add("summary.json", new Excerpt(AdminJson.write(summary).toPrettyString() + "\n", 0));
        zip.close();
    }

    /**
     * Asks the nodes one after the other. It needs no leader, and a node that fails is named in the summary.
     *
     * @throws AdminException if no node answers, or if the caller is no operator
     */
    public static DebugBundle collect(ClusterAdmin admin, Consumer<String> progress) {
        try {
            return new DebugBundle(new NodeRound(admin), progress);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the archive into memory", e);
        }
    }

    /** Divides the limit equally, after setting aside the largest size of a file for the summary. */
    static int fileBytes(int nodes) {
        return Math.min(Excerpt.MAX_BYTES, (MAX_BYTES - Excerpt.MAX_BYTES) / (FILES_PER_NODE * nodes + 1));
    }

    private void addReports(NodeRound round, String address, String directory, SupportOps.Limit limit)
            throws IOException {
        Optional<SupportOps.RuntimeReport> runtime = round.ask(address, SupportOps.RUNTIME, limit);
        if (runtime.isEmpty()) {
            return;
        }
        add(directory + "/jvm.txt", runtime.get().jvm());
        add(directory + "/metrics.txt", runtime.get().metrics());
        add(directory + "/threads.txt", runtime.get().threads());
        Optional<SupportOps.DaemonReport> daemon = round.ask(address, SupportOps.DAEMON, limit);
        if (daemon.isEmpty()) {
            return;
        }
        add(directory + "/settings.txt", daemon.get().settings());
        if (daemon.get().log().isPresent()) {
            add(directory + "/log.txt", daemon.get().log().get());
        } else {
            round.note(new NodeGap(round.nodes().get(address).node().value(), address, NodeGap.Reason.OWN_LOGGING));
        }
    }

    private void add(String name, Excerpt content) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(content.text().getBytes(StandardCharsets.UTF_8));
        zip.closeEntry();
        if (content.omittedLines() > 0) {
            omittedLines.put(name, content.omittedLines());
        }
    }

    public Summary summary() {
        return summary;
    }

    /** Writes the archive, and leaves the stream open. */
    public void writeTo(OutputStream out) throws IOException {
        archive.writeTo(out);
    }
}
