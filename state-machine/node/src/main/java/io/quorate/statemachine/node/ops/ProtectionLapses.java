package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.status.NextAction.WAIT;
import static io.quorate.statemachine.cluster.status.NextAction.giveUp;
import static io.quorate.statemachine.cluster.status.NextAction.inspect;
import static io.quorate.statemachine.cluster.status.NextAction.run;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.recovery.LostPromotion;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.NodeStatus.Lapse;
import io.quorate.statemachine.cluster.verdict.LateDemotion;
import io.quorate.statemachine.node.lineage.HostedView;
import io.quorate.statemachine.node.lineage.core.Neighbors;
import io.quorate.statemachine.node.lineage.core.ShardView;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.slot.Slot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the archives, standbys and arbiters that do not protect their shards, for the status. A former primary loses its slots when it
 * follows its successor, so the end of its archive is noted in the metadata, under {@code ended-archive/SHARD}. Thread-safe.
 */
public final class ProtectionLapses {
    public static final AdminOperation<EndedArchive, Noted> NOTE =
            AdminOperation.change("archive.ended", EndedArchive.class, Noted.class);

    public static final AdminOperation<EndedQuery, Places> ENDED =
            AdminOperation.read("archive.findEnded", EndedQuery.class, Places.class, AdminOperation.Access.OPERATOR);

    /** @param noted whether to read the metadata's note, instead of asking the node's replica about the archive of its former primary */
    public record EndedQuery(ShardId shard, boolean noted) {}

    /** The locations of the archives that a shard had, and that were neither replaced nor stopped. */
    public record Places(List<String> places) {}

    /**
     * @param place where the shard was archived; empty to withdraw the note
     * @param restored whether the archive ended because the shard was restored from a backup
     */
    public record EndedArchive(
            String shard, String place, @IfSet boolean restored) {
        public EndedArchive(String shard, String place) {
            this(shard, place, false);
        }

        public EndedArchive {
            shard = new ShardId(shard).value();
            Objects.requireNonNull(place, "place");
        }

        /** Says what has happened, and what to do. */
        public String describe() {
            if (restored) {
                return "it was archived at " + place
                        + " before its restore, and is not now: run 'quorate archive start' with"
                        + " a new location, or 'quorate archive stop " + shard + "'";
            }
            return "its archive at " + place
                    + " ends, because it stopped being the primary: run 'quorate archive start' where the primary is"
                    + " and, if that is another cluster, 'quorate archive stop " + shard + "' here";
        }

        /** Stores or withdraws this note, and returns whether that changed it. */
        public boolean send(ClusterCalls calls) {
            return calls.onMetadata(NOTE, this).changed();
        }
    }

    /** The answer to a note. */
    public record Noted(boolean changed) {}

    private final LocalNode node;
    private final MetadataNotes<EndedArchive> ended;
    private final MetadataNotes<HandOverPlan> plans;

    public ProtectionLapses(LocalNode node) {
        this.node = node;
        this.ended = new MetadataNotes<>(node, NoteKind.ENDED_ARCHIVE.prefix(), EndedArchive.class);
        this.plans = new MetadataNotes<>(node, HandOverPlan.PREFIX, HandOverPlan.class);
    }

    public void addTo(NodeOperations operations) {
        operations.serve(NOTE, this::note);
        operations.serve(ENDED, this::findEnded);
        new UnrepairedChunks(node).addTo(operations);
        operations.serve(
                HandOverOps.PLAN,
                request -> new HandOverOps.Stored(plans.get(request.shard().value())));
        operations.serve(
                HandOverOps.SWAP,
                swap -> new HandOverOps.Stored(plans.swap(swap.shard().value(), swap.expected(), swap.next())));
        operations.status().lapses = this::find;
        operations
                .status()
                .report(() -> node.host().map(ShardHost::all).orElse(List.of()).stream()
                        .filter(shard -> shard.ordering() == Ordering.TOTAL)
                        .flatMap(shard ->
                                StandbyLapses.ofTimelines(
                                                shard.descriptor().shard(),
                                                shard.shipping().standing())
                                        .stream()
                                        .filter(finding -> shard.status().leads()))
                        .toList());
        operations
                .status()
                .report(() -> node.host().map(ShardHost::all).orElse(List.of()).stream()
                        .flatMap(shard -> FailureFindings.of(node.identity().node(), shard, System.nanoTime()).stream())
                        .toList());
    }

    private Noted note(EndedArchive note) {
        return new Noted(ended.set(note.shard(), note.place().isEmpty() ? Optional.empty() : Optional.of(note)));
    }

    private Places findEnded(EndedQuery query) {
        Optional<String> place = query.noted()
                ? ended.get(query.shard().value()).map(EndedArchive::place)
                : node.host()
                        .flatMap(host -> host.find(query.shard()))
                        .filter(shard -> shard.ordering() == Ordering.TOTAL)
                        .orElseThrow(() -> new AdminException(
                                AdminError.NOT_LEADER, "this node has no log of shard " + query.shard()))
                        .shipping()
                        .endedArchive()
                        .map(target -> ArchiveTarget.parse(target).place());
        return new Places(place.stream().toList());
    }

    private List<Lapse> find() {
        List<Lapse> found = new ArrayList<>();
        Set<String> continued =
                new HashSet<>(); // A split shard keeps its slots, so each of its leaders notes the end again.
        for (HandOverPlan plan : plans.all()) {
            if (!plan.isDone()) {
                found.add(new Lapse(plan.shard(), "hand-over", plan.describe(), stepsFor(plan)));
            } else if (plan.archives().isPresent()) {
                continued.add(plan.shard().value());
            }
        }
        ended.all().stream()
                .filter(note -> !continued.contains(note.shard()))
                .forEach(
                        note -> found.add(
                                new Lapse(
                                        new ShardId(note.shard()),
                                        "archive",
                                        note.describe(),
                                        List.of(
                                                inspect(
                                                        "To keep the shard archived, run 'quorate archive start' with a new place where its primary is."),
                                                run("archive", "stop", note.shard())
                                                        .explained(
                                                                "If that is another cluster, or the shard needs no archive, end it here.")))));
        for (ManagedShard shard : node.host().map(ShardHost::all).orElse(List.of())) {
            if (shard.ordering() == Ordering.TOTAL) {
                List<Lapse> lapses = lapsesOf(shard);
                lapses.addAll(retentionOf(shard));
                if (!lapses.isEmpty() && shard.status().leads()) {
                    found.addAll(lapses);
                }
            }
        }
        return found;
    }

    /** The abort of a split can lose against its seal. It is refused then, and only a repetition helps. */
    static List<NextAction> stepsFor(HandOverPlan plan) {
        if (plan.stage() != HandOverPlan.Stage.ABORTING) {
            return List.of(WAIT, repeat(plan).explained("Unless the command still runs, repeat it."));
        }
        String shard = plan.shard().value();
        return plan.isSplit()
                ? List.of(
                        WAIT,
                        run("shards", "split", shard, "--abort"),
                        repeat(plan).explained("If the abort is refused, finish the split."))
                : List.of(WAIT, run("standby", "switchover", shard, "{address}", "--abort"));
    }

    private static NextAction repeat(HandOverPlan plan) {
        String shard = plan.shard().value();
        return plan.isSplit() ? run("shards", "split", shard) : run("standby", "switchover", shard, "{address}");
    }

    private List<Lapse> retentionOf(ManagedShard shard) {
        ShardId id = shard.descriptor().shard();
        List<Lapse> lapses = new ArrayList<>();
        node.host()
                .flatMap(
                        host -> host.space().retentionProblem(shard.descriptor().groupId()))
                .ifPresent(why -> lapses.add(new Lapse(id, "log", why)));
        shard.slots().stream()
                .map(SlotStatus::slot)
                .filter(slot -> slot.target().isEmpty() && !slot.holdsBack())
                .forEach(slot -> lapses.add(new Lapse(
                        id,
                        "slot",
                        "slot '" + slot.name() + "' is invalidated, so its reader has lost the entries after "
                                + slot.confirmed(),
                        List.of(run("slots", "drop", id.value(), slot.name())
                                .explained("Drop the slot, and then start its reader from a copy of the state.")))));
        return lapses;
    }

    private List<Lapse> lapsesOf(ManagedShard shard) {
        ShardId id = shard.descriptor().shard();
        Standing standing = shard.shipping().standing();
        List<Lapse> lapses = new ArrayList<>();
        if (standing.fork().isPresent()) {
            if (!standing.succeeded()) {
                StandbyLapses.ofFormerPrimary(neighborsOf(shard)).ifPresent(lapses::add);
            }
            return lapses;
        }
        if (standing.standby()) {
            silentPrimary(shard)
                    .or(() -> StandbyLapses.ofPartialCopy(id, standing))
                    .or(() -> demotedLate(shard, standing))
                    .ifPresent(lapses::add);
        }
        shard.shipping()
                .endedArchive()
                .ifPresent(target -> lapses.add(new Lapse(
                        id,
                        "archive",
                        "its archive at " + ArchiveTarget.parse(target).place() + " ends with its former primary",
                        List.of(
                                run("archive", "start", id.value(), "{place}").explained("Archive it from here."),
                                inspect("If the shard needs no archive, run 'quorate archive stop' here.")))));
        if (standing.guard().equals(ShardGuard.IN_DOUBT)) {
            lapses.add(StandbyLapses.ofDoubt(id));
        } else if (shard.shipping().fencing().problems() > 0) {
            lapses.add(new Lapse(id, "arbiter", "its arbiter has a problem"));
        }
        shard.slots().stream()
                .map(SlotStatus::slot)
                .filter(slot -> !slot.target().isEmpty())
                .forEach(slot -> problemOf(shard, slot).ifPresent(why -> {
                    String kind = ArchiveTarget.isOne(slot.target()) ? "archive" : "standby";
                    lapses.add(new Lapse(
                            id,
                            kind,
                            kind + " '" + slot.name() + "' " + why,
                            StandbyLapses.stepsFor(id, standing.standby(), slot.name(), slot.condition())));
                }));
        return lapses;
    }

    private Neighbors neighborsOf(ManagedShard shard) {
        ShardView view = new HostedView(shard);
        return node.lineage()
                .map(lineage -> lineage.neighborsOf(view))
                .orElseGet(() -> new Neighbors(view.member(), Map.of()));
    }

    /** A restore also sends entries to a standby, but no news of a primary. After a restart, only the lineage says that there is one. */
    private Optional<Lapse> silentPrimary(ManagedShard standby) {
        ShardId id = standby.descriptor().shard();
        Optional<Duration> silence = standby.shipping().silence();
        if (standby.shipping().primary().isPresent()) {
            return ReceiverHealth.problemOfStandby(silence)
                    .map(why -> StandbyLapses.ofSilence(neighborsOf(standby), why))
                    .or(() -> Optional.of(new Lapse(
                                    id,
                                    "standby",
                                    "this standby is still receiving the state of its primary",
                                    List.of(WAIT, StandbyLapses.CHECK_PRIMARY)))
                            .filter(any -> standby.shipping().standing().copying()));
        }
        return node.lineage()
                .filter(lineage -> silence.isEmpty() && neighborsOf(standby).isAttached())
                .map(lineage -> new Lapse(
                        id,
                        "standby",
                        "this standby has not heard from its primary since its leader started",
                        List.of(WAIT, StandbyLapses.CHECK_PRIMARY)))
                .or(() -> Optional.of(standby.shipping().standing())
                        .filter(standing ->
                                silence.isEmpty() && LostPromotion.isPossible(standby.descriptor(), standing.history()))
                        .map(standing -> unpromoted(id, standing)));
    }

    private static Optional<Lapse> demotedLate(ManagedShard shard, Standing standing) {
        ShardId id = shard.descriptor().shard();
        return LateDemotion.isPossible(
                        shard.descriptor(), standing, shard.status().versions().featureLevel())
                ? Optional.of(new Lapse(
                        id,
                        LateDemotion.LAPSE,
                        "it was demoted and knows of no successor, as can happen after an aborted split or switchover",
                        List.of(
                                WAIT,
                                inspect("Find out whether its standby takes the writes, or is to take them."),
                                giveUp("standby", "promote", id.value()).explained("If not, continue here."))))
                : Optional.empty();
    }

    private static Lapse unpromoted(ShardId id, Standing standing) {
        boolean whole = !standing.history().lives().isEmpty() && !standing.copying();
        return new Lapse(
                id,
                "standby",
                "it was recovered as a standby, and hears from no primary; if it took writes before, the recovery has lost "
                        + (whole ? "its promotion" : "its state"),
                List.of(
                        WAIT,
                        inspect("Find out whether it was the primary before the recovery."),
                        whole
                                ? giveUp("standby", "promote", id.value()).explained("If so, promote it again.")
                                : giveUp("shards", "remove", id.value())
                                        .explained("If so, remove it, and then restore it or create it again.")));
    }

    private static Optional<String> problemOf(ManagedShard shard, Slot slot) {
        Generation generation = shard.descriptor().generation();
        return switch (slot.condition()) {
            case PAUSED -> Optional.of(ReceiverHealth.STOPPED + "its slot is paused");
            case INVALIDATED ->
                Optional.of(
                        ReceiverHealth.STOPPED + "its slot is invalidated"
                                + (generation.equals(generation.created())
                                        ? ""
                                        : "; first save what it has, which may include writes that this shard has lost in its recovery"));
            case ACTIVE ->
                ReceiverHealth.problemOf(
                        slot.target(), slot.confirmed(), shard.shipping().progress(slot.name()));
        };
    }
}
