package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.status.NextAction.WAIT;
import static io.quorate.statemachine.cluster.status.NextAction.giveUp;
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
import java.util.stream.Stream;

/** What the status says about primaries, standbys and former primaries, and which steps it advises. Pure. */
final class StandbyLapses {
    private StandbyLapses() {}

    /** Reports a log that is near its limit of timelines. */
    static List<ClusterFinding> ofTimelines(ShardId shard, Standing standing) {
        List<ClusterFinding> findings = new ArrayList<>();
        TimelineReserve.warning(standing.history())
                .filter(why -> !standing.succeeded())
                .ifPresent(why -> findings.add(new ClusterFinding(
                        Code.TIMELINES_LOW,
                        "",
                        shard.value(),
                        "shard " + shard + " " + why,
                        List.of(NextAction.INSPECT))));
        return findings;
    }

    /** Reports a standby whose primary is silent. */
    static Lapse ofSilence(ShardId id, String why) {
        return new Lapse(
                id, "standby", why, List.of(WAIT, NextAction.INSPECT, giveUp("standby", "promote", id.value())));
    }

    /** Reports a standby whose primary another shard of its cluster has replaced. A promotion would make both writable. */
    static Lapse ofBypassed(ShardId id, ShardId successor) {
        return new Lapse(
                id,
                "standby",
                "shard " + successor
                        + " has taken the place of its primary, and may lack writes that this standby has; attach it there,"
                        + " or remove it",
                List.of(
                        NextAction.INSPECT,
                        run("standby", "attach", successor.value(), "{standby}", "--as", id.value())));
    }

    /** Reports a primary that a standby has replaced, and that does not follow it. */
    static Lapse ofFormerPrimary(ShardId id, ShardGuard guard, Optional<LineageKeeper.Successor> known) {
        if (known.filter(LineageKeeper.Successor::split).isPresent()) {
            return replacedByHalves(id, known.get().side());
        }
        List<NextAction> promotion = promotion(id.value(), guard);
        return known.filter(LineageKeeper.Successor::removed)
                .map(successor -> new Lapse(
                        id,
                        "standby",
                        successor.side()
                                + " took its place, and was removed since; unless that was split or will be restored,"
                                + " run 'quorate standby promote' to continue here without its writes",
                        promotion))
                .orElseGet(() -> new Lapse(
                        id,
                        "standby",
                        "a standby took its place, and it does not follow that yet (run 'quorate standby rejoin'); if that"
                                + " successor is lost, run 'quorate standby promote' to continue here without its writes",
                        Stream.concat(rejoin(id.value()).stream(), promotion.stream())
                                .toList()));
    }

    /** An arbiter has voted for the successor, and a failed rejoin may have left its ban. With either, the shard would take no writes. */
    private static List<NextAction> promotion(String shard, ShardGuard guard) {
        NextAction promote = giveUp("standby", "promote", shard);
        if (guard.isAbsent()) {
            return List.of(promote);
        }
        return List.of(
                guard.needsLease()
                        ? giveUp("standby", "arbiter", "remove", shard, "--force")
                        : giveUp("standby", "arbiter", "remove", shard),
                promote);
    }

    /** Nothing fences the halves of a split, so a promotion here would leave two writable sides. Nor can this shard follow them. */
    private static Lapse replacedByHalves(ShardId id, Side successor) {
        return new Lapse(
                id,
                "standby",
                successor
                        + " took its place, and was split since, so its halves take the writes; run 'quorate standby rejoin --set-aside',"
                        + " which keeps a copy of this shard, and then remove it",
                List.of(
                        run("standby", "rejoin", id.value(), "--save", "{file}", "--set-aside"),
                        giveUp("standby", "rejoin", id.value(), "--save", "{file}", "--set-aside", "--drop-files")));
    }

    /** A former primary that has nothing to save is refused a rejoin, and only needs to be attached. */
    private static List<NextAction> rejoin(String shard) {
        return List.of(
                WAIT,
                run("standby", "rejoin", shard, "--save", "{file}"),
                run("standby", "attach", shard, "{standby}", "--server", "{primary}"),
                WAIT,
                giveUp("standby", "rejoin", shard, "--save", "{file}", "--drop-files"));
    }

    /** @param demoted whether the shard takes no entries, so that its slots cannot be changed */
    static List<NextAction> stepsFor(ShardId shard, boolean demoted, String slot, Slot.Condition condition) {
        if (demoted) {
            return List.of(WAIT, NextAction.INSPECT, giveUp("standby", "promote", shard.value()));
        }
        return switch (condition) {
            case PAUSED -> List.of(run("slots", "resume", shard.value(), slot));
            case INVALIDATED -> List.of(NextAction.INSPECT, run("slots", "drop", shard.value(), slot));
            case ACTIVE -> List.of(WAIT, NextAction.INSPECT, giveUp("slots", "drop", shard.value(), slot));
        };
    }
}
