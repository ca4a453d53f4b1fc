package io.quorate.statemachine.lineage;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.lineage.Family.Link;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The findings that follow from a shard's family. Pure. */
record FamilyFindings(FamilyMember member, Family family) {
    private String shard() {
        return member.descriptor().shard().value();
    }

    /** A promotion would fence a successor that takes the writes, so it is the next step only if none is known. */
    Optional<ClusterFinding> ofRestore() {
        if (!member.isHeld(family)) {
            return Optional.empty();
        }
        String why = member.restoreObstacle(family).orElse("its standby did not answer then");
        ClusterFinding held = new ClusterFinding(Code.RESTORE_FENCED, "", shard(), stateHeld(why));
        return Optional.of(
                member.successor(family).isEmpty()
                        ? held
                        : held.withActions(
                                List.of(
                                        NextAction.giveUp("shards", "remove", shard())
                                                .explained("If the other side takes writes, remove this one."),
                                        NextAction.inspect(
                                                "If that side is gone, or this one is to replace it, run 'quorate standby promote' instead."))));
    }

    /** Such a standby hears no primary and waits for none, so nothing else tells that it protects nothing. */
    Optional<ClusterFinding> ofIdleStandby() {
        return family.linkOf(member.side())
                .filter(link -> member.standby() && link.stage() == Family.Stage.IDLE)
                .filter(link -> !member.isHeld(family) && !family.wasPromotedSince(link))
                .map(link -> new ClusterFinding(
                        Code.STANDBY_IDLE,
                        "",
                        shard(),
                        "shard " + shard() + " is a standby that receives nothing, because its primary, "
                                + link.attachment().primary()
                                + ", was removed or replaced; it may have writes that the successor lacks"));
    }

    /** The entry that set the arbiter was among those that the recovery lost. */
    Optional<ClusterFinding> ofLostArbiter() {
        return new Declarations(member, family)
                .standbyOfLostArbiter()
                .map(
                        link -> new ClusterFinding(
                                Code.ARBITER_PROBLEM,
                                "",
                                shard(),
                                "shard " + shard()
                                        + " has lost its arbiter in a recovery and takes writes without a lease, although the arbiter may promote "
                                        + link.standby(),
                                List.of(
                                        NextAction.inspect(
                                                "Save what that standby has, remove it, and set up a standby and the arbiter again."))));
    }

    private String stateHeld(String why) {
        return "shard " + shard() + " is restored as a standby and takes no writes, because " + why;
    }

    String describeHeld(String why) {
        return stateHeld(why)
                + ". If the other side takes writes, remove this one. If that is gone, or this one is to replace it, run"
                + " 'quorate standby promote " + shard() + "'";
    }

    /** Reports another side that takes writes, as this one or its halves do. */
    static ClusterFinding ofWritableSide(Family family, Side own, Side other, String address) {
        String cause;
        String outdated = own.shard().value();
        if (family.sites().stream().map(Family.Site::side).anyMatch(family::isSplit)) {
            cause = "nothing fences the halves of a split";
            outdated = "{shard}";
        } else if (family.isReplaced(own) || family.isReplaced(other)) {
            cause = "nothing fences a standby that was promoted in its primary's own cluster";
            outdated = "{shard}";
        } else if (family.areSeparate(family.historyOf(own), family.historyOf(other))) {
            cause = "a standby of a copy was promoted before it had caught up";
        } else {
            cause = "one of the two was restored while the other was unreachable";
        }
        return new ClusterFinding(
                Code.TWO_SIDES,
                "",
                own.shard().value(),
                other + " at " + address + " also takes writes, because " + cause,
                List.of(
                        NextAction.inspect("Decide which side is outdated. Each may have writes that the other lacks."),
                        NextAction.run("standby", "demote", outdated, "--server", "{outdated}")
                                .explained("Stop the writes of the outdated shard, or of each of its halves.")));
    }

    /** @param receivers where this primary's slots ship to */
    List<ClusterFinding> ofStandbys(List<ShipTarget> receivers) {
        Declarations declared = new Declarations(member, family);
        return Stream.concat(
                        declared.unfedStandbys(receivers).stream()
                                .map(link -> ofUnfed(link, member.splitAfter().isPresent())),
                        declared.unconfirmedDetachments(receivers).stream().map(this::ofDetachment))
                .toList();
    }

    /** Reports the standbys that a primary's predecessors in its own cluster have left behind. A split shard does that until its removal. */
    static List<ClusterFinding> ofPredecessors(Neighbors neighbors, List<ShipTarget> receivers) {
        FamilyMember member = neighbors.member();
        List<ClusterFinding> findings = new ArrayList<>();
        for (ShardId shard : neighbors.predecessors()) {
            Family family = neighbors.families().get(shard);
            Side side = new Side(member.side().cluster(), shard);
            if (family.isSplit(side)
                    && family.presenceOf(side)
                            .filter(Family.Presence::isRemoved)
                            .isEmpty()) {
                continue;
            }
            boolean split = family.predecessorOf(member.history())
                    .filter(family::isSplit)
                    .isPresent();
            new Declarations(member, family)
                    .unfedStandbys(receivers).stream()
                            .filter(link ->
                                    neighbors.own().linkOf(link.standby()).isEmpty())
                            .forEach(link -> findings.add(new FamilyFindings(member, family).ofUnfed(link, split)));
        }
        return findings.stream().distinct().toList();
    }

    /** @param split whether the standby is that of a split shard, to which the halves cannot ship */
    private ClusterFinding ofUnfed(Link link, boolean split) {
        String slot = Declarations.slotNameOf(link.standby());
        List<String> attach = new ArrayList<>(List.of("standby", "attach", shard()));
        attach.add(String.join(",", link.attachment().addresses()));
        attach.addAll(List.of("--as", link.standby().shard().value(), "--name", slot));
        if (link.attachment().awaited()) {
            attach.add("--wait");
        }
        NextAction giveUp = NextAction.giveUp("standby", "detach", shard(), "--name", slot)
                .explained("If that standby is lost or no longer needed, give it up.");
        return new ClusterFinding(
                Code.STANDBY_STOPPED,
                "",
                shard(),
                "shard " + shard() + ": " + Declarations.describeUnfed(link),
                split
                        ? List.of(
                                NextAction.inspect("The halves cannot ship to it, so give each half a standby."),
                                giveUp)
                        : List.of(NextAction.WAIT, NextAction.run(attach.toArray(String[]::new)), giveUp));
    }

    private ClusterFinding ofDetachment(Link link) {
        return new ClusterFinding(
                Code.DETACHMENT_UNCONFIRMED,
                "",
                shard(),
                "shard " + shard() + ": " + link.standby()
                        + " has not confirmed its detachment, so this shard stops if that is promoted or promotes itself",
                List.of(
                        NextAction.WAIT,
                        NextAction.inspect("Let the two clusters reach each other, or keep the standby off."),
                        NextAction.run("standby", "detach", shard(), "--name", Declarations.slotNameOf(link.standby()))
                                .explained("If it is permanently lost, give it up.")));
    }
}
