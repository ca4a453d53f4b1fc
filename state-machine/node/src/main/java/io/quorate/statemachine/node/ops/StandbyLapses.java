package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.status.NextAction.WAIT;
import static io.quorate.statemachine.cluster.status.NextAction.giveUp;
import static io.quorate.statemachine.cluster.status.NextAction.inspect;
import static io.quorate.statemachine.cluster.status.NextAction.run;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.NodeStatus.Lapse;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.node.lineage.core.Neighbors;
import io.quorate.statemachine.node.lineage.core.SideState;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.ship.TimelineReserve;
import io.quorate.wal.slot.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** What the status says about primaries, standbys and former primaries, and which steps it advises. Pure. */
final class StandbyLapses {
    private static final String WITHOUT_FILES =
            "If the rejoin is refused because of striped files, copy those that you need, and drop them.";
    static final NextAction CHECK_PRIMARY = inspect("Check the primary's cluster, and the network to it.");

    private StandbyLapses() {}

    /** Reports a log that is near its limit of timelines. */
    static List<ClusterFinding> ofTimelines(ShardId shard, Standing standing) {
        List<ClusterFinding> findings = new ArrayList<>();
        TimelineReserve.warning(standing.history())
                .filter(why -> !standing.succeeded())
                .ifPresent(why -> findings.add(
                        new ClusterFinding(Code.TIMELINES_LOW, "", shard.value(), "shard " + shard + " " + why)));
        return findings;
    }

    /** Reports a standby whose primary is silent. */
    static Lapse ofSilence(Neighbors standby, String why) {
        ShardDescriptor shard = standby.member().descriptor();
        ShardId id = shard.shard();
        if (standby.state().advice() == SideState.Advice.FOLLOW_NEIGHBOR) {
            return ofBypassed(id, shard.groupId(), standby.promoted().orElseThrow());
        }
        if (standby.state().advice() == SideState.Advice.SAVE_AND_REMOVE) {
            return new Lapse(
                    id,
                    "standby",
                    why + ", and the log was split into halves that this standby cannot follow",
                    List.of(
                            inspect("Save what only this standby has, and give each half a standby of its own."),
                            giveUp("shards", "remove", id.value()).explained("Then remove it."),
                            inspect("If the halves are lost, run 'quorate standby promote' instead.")));
        }
        return new Lapse(
                id,
                "standby",
                why,
                List.of(
                        WAIT,
                        CHECK_PRIMARY,
                        giveUp("standby", "promote", id.value()).explained("If the primary is lost, continue here.")));
    }

    /** Reports a standby whose copy has broken off. That is in its state, so it needs no news of a primary, which a restart forgets. */
    static Optional<Lapse> ofPartialCopy(ShardId id, Standing standing) {
        if (!standing.copying()) {
            return Optional.empty();
        }
        return Optional.of(new Lapse(
                id,
                "standby",
                "this standby has only a part of its primary's state, so it can be neither read nor promoted",
                List.of(
                        WAIT,
                        CHECK_PRIMARY,
                        inspect("If the primary no longer lists this standby, attach it again."),
                        giveUp("shards", "remove", id.value())
                                .explained("If the primary is lost, remove this standby, and restore a backup."))));
    }

    /** Reports a standby whose primary another shard of its cluster has replaced. A promotion would make both writable. */
    private static Lapse ofBypassed(ShardId id, UUID group, ShardId successor) {
        NextAction attach = run("standby", "attach", successor.value(), "{standby}", "--as", id.value());
        return new Lapse(
                id,
                "standby",
                "shard " + successor + " has taken the place of its primary, and may lack writes that this standby has",
                List.of(
                        inspect("Save what only this standby has."),
                        attach.explained("Then attach it there."),
                        underAnotherName(attach, group),
                        giveUp("shards", "remove", id.value())
                                .explained("If it cannot follow that shard, or you no longer need it, remove it.")));
    }

    /** The primary may have another standby under the default name of the slot, which only its own cluster can know. */
    private static NextAction underAnotherName(NextAction attach, UUID group) {
        Stream<String> name = Stream.of("--name", "standby-" + group.toString().substring(0, 8));
        return run(Stream.concat(attach.command().stream(), name).toArray(String[]::new))
                .explained("If that is refused because another standby has the slot's name, use a new name.");
    }

    /** Reports a standby that was recovered or created again, and may have forgotten its vote. */
    static Lapse ofDoubt(ShardId id) {
        return new Lapse(
                id,
                "arbiter",
                "this standby has lost its arbiter",
                List.of(
                        WAIT,
                        inspect("To keep automatic promotion, run 'quorate standby arbiter set' at its primary."),
                        run("standby", "arbiter", "remove", id.value())
                                .explained("Otherwise remove the arbiter, here and at the primary.")));
    }

    /** Reports a primary that a standby has replaced, and that does not follow it. */
    static Optional<Lapse> ofFormerPrimary(Neighbors former) {
        ShardDescriptor shard = former.member().descriptor();
        String name = shard.shard().value();
        ShardGuard guard = former.member().guard();
        List<NextAction> promotion = promotion(name, guard, "If the successor is lost");
        String successor =
                former.successor().map(known -> known.side().toString()).orElse("a standby");
        BiFunction<String, List<NextAction>, Optional<Lapse>> lapse =
                (text, steps) -> Optional.of(new Lapse(shard.shard(), "standby", text, steps));
        return switch (former.state().advice()) {
            case REJOIN ->
                lapse.apply(
                        "a standby took its place, and it does not follow that yet",
                        Stream.concat(rejoin(name, shard.groupId()).stream(), promotion.stream())
                                .toList());
            case PROMOTE ->
                lapse.apply(
                        successor + " took its place, and was removed since",
                        promotion(name, guard, "Unless that successor was split or will be restored"));
            case SET_ASIDE ->
                lapse.apply(
                        successor + " took its place, and was split since, so its halves take the writes",
                        setAside(name));
            case SET_ASIDE_OR_PROMOTE ->
                lapse.apply(
                        successor
                                + " took the place of the shard that this one came from, and lacks what was written here",
                        Stream.concat(
                                        setAside(name).stream(),
                                        promotion(name, guard, "If the successor is lost or outdated").stream())
                                .toList());
            case PROMOTE_TOO ->
                lapse.apply(
                        "it was fenced with the other halves, one of which was promoted since, so no shard takes the writes of its keys",
                        promotion(name, guard, "If you keep the halves instead of the side that had fenced them"));
            default -> Optional.empty();
        };
    }

    /** An arbiter has voted for the successor, and a failed rejoin may have left its ban. With either, the shard would take no writes. */
    private static List<NextAction> promotion(String shard, ShardGuard guard, String condition) {
        NextAction promote =
                giveUp("standby", "promote", shard).explained(condition + ", continue here without its writes.");
        if (guard.isAbsent()) {
            return List.of(promote);
        }
        NextAction release = guard.needsLease()
                ? giveUp("standby", "arbiter", "remove", shard, "--force")
                : giveUp("standby", "arbiter", "remove", shard);
        return List.of(
                release.explained(condition + ", first lift the guard that would keep this shard from taking writes."),
                promote);
    }

    /** A half and a whole shard cannot follow each other. */
    private static List<NextAction> setAside(String shard) {
        return List.of(
                run("standby", "rejoin", shard, "--save", "{file}", "--set-aside")
                        .explained("Keep a copy of this shard. You can remove the shard afterwards."),
                giveUp("standby", "rejoin", shard, "--save", "{file}", "--set-aside", "--drop-files")
                        .explained(WITHOUT_FILES));
    }

    /** A former primary that has nothing to save is refused a rejoin, and only needs to be attached. */
    private static List<NextAction> rejoin(String shard, UUID group) {
        NextAction attach = run("standby", "attach", shard, "{standby}", "--server", "{primary}");
        return List.of(
                WAIT,
                run("standby", "rejoin", shard, "--save", "{file}")
                        .explained("Save what only this shard has, and make it a standby."),
                attach.explained("Attach it to the new primary, even if there was nothing to save."),
                underAnotherName(attach, group),
                WAIT,
                giveUp("standby", "rejoin", shard, "--save", "{file}", "--drop-files")
                        .explained(WITHOUT_FILES));
    }

    /** @param demoted whether the shard takes no entries, so that its slots cannot be changed */
    static List<NextAction> stepsFor(ShardId shard, boolean demoted, String slot, Slot.Condition condition) {
        if (demoted) {
            return List.of(
                    WAIT,
                    inspect("The shard is demoted. Find out whether its standby has taken its place."),
                    giveUp("standby", "promote", shard.value()).explained("If not, continue here."));
        }
        return switch (condition) {
            case PAUSED -> List.of(run("slots", "resume", shard.value(), slot));
            case INVALIDATED ->
                List.of(
                        inspect("If the shard was recovered, first save what the receiver has."),
                        run("slots", "drop", shard.value(), slot)
                                .explained("Drop the slot, and then set the standby or archive up again."));
            case ACTIVE ->
                List.of(
                        WAIT,
                        inspect(
                                "Repair the standby or the archive's storage, or the network to it.",
                                "slots",
                                "list",
                                shard.value()),
                        giveUp("slots", "drop", shard.value(), slot)
                                .explained("If it is permanently lost, give it up."));
        };
    }
}
