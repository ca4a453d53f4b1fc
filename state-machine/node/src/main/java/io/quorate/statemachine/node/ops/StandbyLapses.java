package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.status.NextAction.WAIT;
import static io.quorate.statemachine.cluster.status.NextAction.giveUp;
import static io.quorate.statemachine.cluster.status.NextAction.inspect;
import static io.quorate.statemachine.cluster.status.NextAction.run;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.NodeStatus.Lapse;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.lineage.LineageKeeper;
import io.quorate.statemachine.lineage.Side;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.ship.TimelineReserve;
import io.quorate.wal.slot.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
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
    static Lapse ofSilence(ShardId id, String why) {
        return new Lapse(
                id,
                "standby",
                why,
                List.of(
                        WAIT,
                        CHECK_PRIMARY,
                        giveUp("standby", "promote", id.value()).explained("If the primary is lost, continue here.")));
    }

    /** Reports a standby whose primary another shard of its cluster has replaced. A promotion would make both writable. */
    static Lapse ofBypassed(ShardId id, UUID group, ShardId successor) {
        NextAction attach = run("standby", "attach", successor.value(), "{standby}", "--as", id.value());
        return new Lapse(
                id,
                "standby",
                "shard " + successor + " has taken the place of its primary, and may lack writes that this standby has",
                List.of(
                        inspect("Save what only this standby has. If you no longer need it, remove it."),
                        attach.explained("Otherwise attach it there."),
                        underAnotherName(attach, group)));
    }

    /** The primary may have another standby under the default name of the slot, which only its own cluster can know. */
    private static NextAction underAnotherName(NextAction attach, UUID group) {
        Stream<String> name = Stream.of("--name", "standby-" + group.toString().substring(0, 8));
        return run(Stream.concat(attach.command().stream(), name).toArray(String[]::new))
                .explained("If that is refused because another standby has the slot's name, use a new name.");
    }

    /** Reports a primary that a standby has replaced, and that does not follow it. */
    static Lapse ofFormerPrimary(ShardId id, UUID group, ShardGuard guard, Optional<LineageKeeper.Successor> known) {
        if (known.filter(LineageKeeper.Successor::split).isPresent()) {
            return replacedByHalves(id, known.get().side());
        }
        List<NextAction> promotion = promotion(id.value(), guard, "If the successor is lost");
        return known.filter(LineageKeeper.Successor::removed)
                .map(successor -> new Lapse(
                        id,
                        "standby",
                        successor.side() + " took its place, and was removed since",
                        promotion(id.value(), guard, "Unless that successor was split or will be restored")))
                .orElseGet(() -> new Lapse(
                        id,
                        "standby",
                        "a standby took its place, and it does not follow that yet",
                        Stream.concat(rejoin(id.value(), group).stream(), promotion.stream())
                                .toList()));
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

    /** Nothing fences the halves of a split, so a promotion here would leave two writable sides. Nor can this shard follow them. */
    private static Lapse replacedByHalves(ShardId id, Side successor) {
        return new Lapse(
                id,
                "standby",
                successor + " took its place, and was split since, so its halves take the writes",
                List.of(
                        run("standby", "rejoin", id.value(), "--save", "{file}", "--set-aside")
                                .explained("Keep a copy of this shard. You can remove the shard afterwards."),
                        giveUp("standby", "rejoin", id.value(), "--save", "{file}", "--set-aside", "--drop-files")
                                .explained(WITHOUT_FILES)));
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
