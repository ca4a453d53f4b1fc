package io.quorate.failover.backup;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.failover.backup.ScheduleOps.Current;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Serves the {@link ScheduleOps} and {@link PlaceOps}, drives the {@link ScheduleLoop} from the node's timer, and reports its findings. */
final class ScheduleModule implements NodeModule {
    private static final long TICK_MILLIS = 500;
    private final BackupSettings settings;
    private volatile Optional<ScheduleLoop> loop = Optional.empty();
    private volatile Consumer<List<KeptBackup>> listener = found -> {};
    private Optional<Future<?>> ticks = Optional.empty();

    ScheduleModule(BackupSettings settings) {
        this.settings = settings;
    }

    Optional<ScheduleStatus> status() {
        return loop.flatMap(ScheduleLoop::status);
    }

    void onBackups(Consumer<List<KeptBackup>> hearer) {
        listener = hearer;
        hearer.accept(backups());
    }

    private List<KeptBackup> backups() {
        return loop.map(ScheduleLoop::backups).orElse(List.of());
    }

    List<ClusterFinding> findings() {
        return loop.map(ScheduleLoop::findings).orElse(List.of());
    }

    @Override
    public void start(ModuleContext node) {
        NodePlaces places = new NodePlaces(node.self().node(), settings);
        node.offer(NodePlaces.class, places);
        PlaceService.serve(node, places);
        node.serve(ScheduleOps.MARK, marker -> {
            checkLevel(node.requireLedMetadata());
            places.mark(marker, node.cluster());
            return EMPTY;
        });
        node.serve(ScheduleOps.CHECK, marker -> {
            places.open(marker, new BackupReport(BackupListener.NONE));
            return EMPTY;
        });
        InheritedSchedules inherited = new InheritedSchedules(node);
        node.serve(ScheduleOps.SET, wanted -> {
            MetadataShard metadata = node.requireLedMetadata();
            Current current = set(metadata, places, wanted);
            inherited.announce(metadata);
            return current;
        });
        node.serve(ScheduleOps.REMOVE, request -> {
            inherited.takeOver(node.requireLedMetadata()); // The removal also settles a promotion of a moment ago.
            ScheduleDocuments.change(
                    node.requireLedMetadata(), state -> state.declare(Optional.empty(), System.currentTimeMillis()));
            node.ledMetadata().ifPresent(inherited::announce);
            return EMPTY;
        });
        node.serve(ScheduleOps.GET, request -> current(ScheduleDocuments.read(node.requireLedMetadata())));
        node.serve(ScheduleOps.CONFIRM, seen -> confirm(node.requireLedMetadata(), seen));
        node.serve(ScheduleOps.LAPSE, original -> {
            ScheduleDocuments.change(node.requireLedMetadata(), state -> state.lapse(checked(original)));
            return EMPTY;
        });
        ScheduleCopies copies = new ScheduleCopies(node);
        inherited.introduceWith(copies);
        node.serve(ScheduleOps.KEEP, offered -> copies.keep(checked(offered)));
        node.addFindingsToStatus(this::findings);
        ScheduleLoop started = new ScheduleLoop(node, places, copies, inherited, found -> listener.accept(found));
        loop = Optional.of(started);
        ticks = Optional.of(PeriodicWork.handOff(
                node.shards().executors().scheduler(),
                node.shards().executors().workers(),
                "the backup schedule",
                started::tick,
                TICK_MILLIS));
    }

    private static void checkLevel(MetadataShard metadata) {
        int level = metadata.featureLevel();
        if (level < VersionSupport.OWNERSHIP) {
            throw new AdminException(
                    AdminError.FEATURE_LEVEL,
                    "a backup schedule needs feature level " + VersionSupport.OWNERSHIP
                            + ", and the cluster is at " + level
                            + "; upgrade all nodes, then run 'quorate shards upgrade meta'");
        }
    }

    private Current set(MetadataShard metadata, NodePlaces places, ScheduleOps.Wanted wanted) {
        checkLevel(metadata);
        checked(new ScheduleDeclaration(0, Optional.of(wanted)));
        places.open(wanted.marker(), new BackupReport(BackupListener.NONE));
        return current(ScheduleDocuments.change(
                metadata, state -> state.declare(Optional.of(wanted), System.currentTimeMillis())));
    }

    private static ScheduleDeclaration checked(ScheduleDeclaration declaration) {
        try {
            declaration.wanted().ifPresent(ScheduleOps.Wanted::schedule);
            declaration.lapsed().ifPresent(ScheduleOps.Wanted::schedule);
            return declaration;
        } catch (IllegalArgumentException e) {
            throw new AdminException(AdminError.INVALID, e.getMessage(), e);
        }
    }

    private Current current(ScheduleState state) {
        return new Current(
                state.schedule(), System.currentTimeMillis(), state.declaration(), state.lapsed(), backups());
    }

    private static ScheduleOps.Permit confirm(MetadataShard metadata, ScheduleOps.Confirm seen) {
        seen.declared().ifPresent(ScheduleModule::checked);
        ScheduleState state =
                ScheduleDocuments.change(metadata, before -> before.reconcile(seen, System.currentTimeMillis()));
        List<PossibleLoss> losses = new ArrayList<>();
        metadata.get(LossOps.LOST_FILES, LossOps.Losses.class).ifPresent(lost -> losses.addAll(lost.losses()));
        // Release 0.4 has recorded a loss only here.
        losses.addAll(metadata.list(LossOps.PREFIX, PossibleLoss.class));
        return state.permit(seen.schedule(), losses);
    }

    @Override
    public void stop() {
        ticks.ifPresent(periodic -> periodic.cancel(false));
        loop.ifPresent(ScheduleLoop::close);
        loop = Optional.empty();
    }
}
