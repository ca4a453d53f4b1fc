package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.BackupOps.Omissions;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.route.Route;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports what restores have left out, on the metadata leader, and settles what is back. One thread at a time calls {@link #poll}. */
public final class RestoreOmissions {
    private static final Logger log = LoggerFactory.getLogger(RestoreOmissions.class);

    /** The pause between two rounds over the notes, while none of them degrades the cluster. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final LocalNode node;
    private final AdminConnector connector;
    private final MetadataNotes<Omissions> notes;
    private int next;
    private long dueNanos = System.nanoTime();

    public RestoreOmissions(LocalNode node, AdminConnector connector) {
        this.node = node;
        this.connector = connector;
        this.notes = new MetadataNotes<>(node, NoteKind.OMISSIONS.prefix(), Omissions.class);
    }

    public void addTo(NodeOperations operations) {
        operations.serve(BackupOps.OMIT, note -> {
            notes.set(note.shard().value(), Optional.of(note).filter(any -> !note.isEmpty()));
            return AdminOperation.EMPTY;
        });
        operations
                .status()
                .report(() ->
                        notes.all().stream().map(RestoreOmissions::findingOf).toList());
    }

    /** Returns the changes for a shard that an abort keeps. The note takes the place of the possible loss, whose advice no longer works. */
    static List<MetadataShard.Change> ofAbort(MetadataShard metadata, BackupOps.Mark mark, ShardRecord kept) {
        String key = NoteKind.OMISSIONS.prefix() + mark.shard();
        String loss = LossOps.PREFIX + mark.idOfMissingFiles();
        boolean standby =
                mark.stage() == BackupOps.Stage.PLANNED && kept.descriptor().standby();
        Omissions note = new Omissions(mark.shard(), mark.group(), true, standby, List.of(), List.of());
        return List.of(metadata.document(key).to(note), metadata.document(loss).deleted());
    }

    private static ClusterFinding findingOf(Omissions note) {
        String shard = note.shard().value();
        String omitted = Stream.concat(
                        note.routes().stream().map(route -> "route " + route),
                        note.slots().stream().map(slot -> "slot '" + slot + "'"))
                .collect(Collectors.joining(", "));
        String aborted = "was aborted, so it " + (note.standby() ? "takes no writes, and " : "")
                + "may lack members, routes, slots, archives and striped files";
        return new ClusterFinding(
                note.standby() ? Code.RESTORE_ABORTED : Code.RESTORE_INCOMPLETE,
                "",
                shard,
                "the restore of shard " + shard + " " + (note.aborted() ? aborted : "has left out " + omitted));
    }

    /** Checks the next note, so that one call takes a bounded time however many there are. */
    public void poll() {
        List<Omissions> all = notes.all();
        if (next >= all.size()) {
            next = 0;
            dueNanos = System.nanoTime() + PAUSE.toNanos();
        }
        if (System.nanoTime() - dueNanos < 0 && all.stream().noneMatch(Omissions::standby) || all.isEmpty()) {
            return;
        }
        Omissions note = all.get(next++);
        try {
            MetadataShard metadata = MetadataNotes.metadataLedBy(node);
            metadata.requireRepaired();
            Optional<Omissions> left = MetadataNotes.shardOf(metadata, note.shard(), note.group())
                    .map(shard -> leftOf(note, shard))
                    .filter(now -> !now.isEmpty());
            if (!left.equals(Optional.of(note))) {
                notes.swap(note.shard().value(), Optional.of(note), left);
            }
        } catch (AdminException e) {
            log.debug("[{}] cannot check what its restore has left out: {}", note.shard(), e.getMessage());
        }
    }

    private Omissions leftOf(Omissions note, ShardDescriptor shard) {
        try (ClusterCalls calls = connector.openShared(List.of(node.address()), ClusterCalls.STEP, log::debug)) {
            calls.binding().bind(shard.cluster());
            List<String> routes = new ArrayList<>(note.routes());
            if (!routes.isEmpty()) {
                Map<String, Route> present = calls.call(node.address(), ShardOps.ROUTES, AdminOperation.EMPTY)
                        .routes();
                routes.removeIf(name ->
                        present.containsKey(name) && present.get(name).shards().contains(note.shard()));
            }
            List<String> slots = new ArrayList<>(note.slots());
            if (!slots.isEmpty()) {
                calls.call(calls.locateLeader(shard).address(), LogOps.SLOTS, new LogOps.Of(note.shard()))
                        .slots()
                        .forEach(slot -> slots.remove(slot.name()));
            }
            boolean standby = note.standby()
                    && ClusterCalls.ready(calls.locateLeader(shard)).isStandby();
            return new Omissions(note.shard(), note.group(), note.aborted(), standby, routes, slots);
        }
    }
}
