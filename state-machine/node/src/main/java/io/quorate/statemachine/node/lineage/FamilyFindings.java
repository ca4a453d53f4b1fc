package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.node.lineage.core.ArbiterLoss;
import io.quorate.statemachine.node.lineage.core.Endings;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.Family.Link;
import io.quorate.statemachine.node.lineage.core.FamilyMember;
import io.quorate.statemachine.node.lineage.core.Neighbors;
import io.quorate.statemachine.node.lineage.core.Partner;
import io.quorate.statemachine.node.lineage.core.PrimaryFacts;
import io.quorate.statemachine.node.lineage.core.Receiver;
import io.quorate.statemachine.node.lineage.core.Side;
import io.quorate.statemachine.node.lineage.core.SideState;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The findings that follow from a shard's family. Pure. */
public record FamilyFindings(FamilyMember member, Family family) {
    private String shard() {
        return member.descriptor().shard().value();
    }

    /** Returns what a state advises. The advice for former primaries and silent standbys travels as a lapse of protection. */
    Optional<ClusterFinding> ofState(SideState state) {
        return switch (state.advice()) {
            case REMOVE_OR_PROMOTE -> Optional.of(ofRestore());
            case ATTACH_OR_REMOVE, SAVE_AND_REMOVE -> member.idleLink(family).map(this::ofIdleStandby);
            case REACH_STANDBY ->
                new ArbiterLoss(member, family).unconfirmedStandby().map(this::ofMissingLease);
            default ->
                new ArbiterLoss(member, family).exists() && state.takesWrites()
                        ? Optional.of(ofLostArbiter())
                        : Optional.empty();
        };
    }

    /** A promotion would fence a successor that takes the writes, so it is the next step only if none is known. */
    private ClusterFinding ofRestore() {
        String why = member.restoreObstacle(family).orElse("its standby did not answer then");
        ClusterFinding held = new ClusterFinding(Code.RESTORE_FENCED, "", shard(), stateHeld(why));
        return member.successor(family).isEmpty()
                ? held
                : held.withActions(
                        List.of(
                                NextAction.giveUp("shards", "remove", shard())
                                        .explained("If the other side takes writes, remove this one."),
                                NextAction.inspect(
                                        "If that side is gone, or this one is to replace it, run 'quorate standby promote' instead.")));
    }

    /** Such a standby hears no primary and waits for none, so nothing else tells that it protects nothing. */
    private ClusterFinding ofIdleStandby(Link link) {
        String cause = ArbiterLoss.concerns(family, link)
                ? ", was recovered without its arbiter; it may have writes that the primary lacks"
                : ", was removed or replaced; it may have writes that the successor lacks";
        return new ClusterFinding(
                Code.STANDBY_IDLE,
                "",
                shard(),
                "shard " + shard() + " is a standby that receives nothing, because its primary, "
                        + link.attachment().primary() + cause);
    }

    private ClusterFinding ofMissingLease(Link link) {
        return new ClusterFinding(
                Code.ARBITER_PROBLEM,
                "",
                shard(),
                "shard " + shard()
                        + " has lost its arbiter in a recovery and takes no writes, because the arbiter may promote "
                        + link.standby() + " at "
                        + String.join(",", link.attachment().addresses()),
                List.of(
                        NextAction.WAIT,
                        NextAction.inspect(
                                "Let the two clusters reach each other. The standby then stands down, unless it was promoted."),
                        NextAction.giveUp("standby", "arbiter", "remove", shard(), "--force")
                                .explained("If that standby is lost, continue without it, and keep it off.")));
    }

    private ClusterFinding ofLostArbiter() {
        return new ClusterFinding(
                Code.ARBITER_PROBLEM,
                "",
                shard(),
                "shard " + shard() + " has lost its arbiter in a recovery, so no standby is promoted automatically",
                List.of(
                        NextAction.inspect(
                                "Save what its standby has, attach a standby again, and run 'quorate standby arbiter set'."),
                        NextAction.run("standby", "arbiter", "remove", shard())
                                .explained("If the shard needs no arbiter, say so.")));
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
    static ClusterFinding ofWritableSide(Family family, Side own, Partner rival) {
        Side other = rival.side();
        Endings endings = new Endings(family);
        String cause;
        String outdated = own.shard().value();
        if (family.sites().stream().map(Family.Site::side).anyMatch(endings::isSplit)) {
            cause = "one of the two was split, and no promotion decides between them";
            outdated = "{shard}";
        } else if (endings.isReplaced(own) || endings.isReplaced(other)) {
            cause = "a standby was promoted in its primary's own cluster, and no promotion decides between the two";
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
                other + " at " + rival.address() + " also takes writes, because " + cause,
                List.of(
                        NextAction.inspect("Decide which side is outdated. Each may have writes that the other lacks."),
                        NextAction.run("standby", "demote", outdated, "--server", "{outdated}")
                                .explained("Stop the writes of the outdated shard, or of each of its halves.")));
    }

    /** Reports a shard of a foreign cluster. It is never stopped from here, because it may be unrelated. */
    static ClusterFinding ofNamesake(ShardId own, Partner foreign) {
        String name = foreign.side().shard().value();
        return new ClusterFinding(
                Code.TWO_SIDES,
                "",
                own.value(),
                foreign.side() + " at " + foreign.address()
                        + " also takes writes, under the name and at the address of a lost side of shard " + own
                        + ", but without its data",
                List.of(
                        NextAction.inspect(
                                "Find out whether clients still write there. A site that comes back empty creates the shards of its 'bootstrap' list again."),
                        NextAction.run("standby", "demote", name, "--server", foreign.address())
                                .explained("Stop its writes. Save what it has, and then remove it."),
                        NextAction.run(
                                        "standby",
                                        "detach",
                                        own.value(),
                                        "--name",
                                        PrimaryFacts.slotNameOf(foreign.side()))
                                .explained("If that shard is unrelated, end this finding instead.")));
    }

    /** @param receivers where this primary's slots ship to */
    List<ClusterFinding> ofStandbys(List<Receiver> receivers) {
        PrimaryFacts declared = new PrimaryFacts(member, family);
        return Stream.concat(
                        declared.unfedStandbys(receivers).stream()
                                .map(link -> ofUnfed(link, member.splitAfter().isPresent())),
                        declared.unconfirmedDetachments(receivers).stream().map(this::ofDetachment))
                .toList();
    }

    /** Reports the standbys that a primary's predecessors in its own cluster have left behind. A split shard does that until its removal. */
    public static List<ClusterFinding> ofPredecessors(Neighbors neighbors, List<Receiver> receivers) {
        FamilyMember member = neighbors.member();
        List<ClusterFinding> findings = new ArrayList<>();
        for (ShardId shard : neighbors.predecessors()) {
            Family family = neighbors.families().get(shard);
            Side side = new Side(member.side().cluster(), shard);
            Endings endings = new Endings(family);
            if (endings.isSplit(side) && !family.isRemoved(side)) {
                continue;
            }
            boolean split = endings.predecessorOf(member.history())
                    .filter(endings::isSplit)
                    .isPresent();
            new PrimaryFacts(member, family)
                    .unfedStandbys(receivers).stream()
                            .filter(link ->
                                    neighbors.own().linkOf(link.standby()).isEmpty())
                            .forEach(link -> findings.add(new FamilyFindings(member, family).ofUnfed(link, split)));
        }
        return findings.stream().distinct().toList();
    }

    /** @param split whether the standby is that of a split shard, to which the halves cannot ship */
    private ClusterFinding ofUnfed(Link link, boolean split) {
        String slot = PrimaryFacts.slotNameOf(link.standby());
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
                "shard " + shard() + ": " + PrimaryFacts.describeUnfed(link),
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
                        NextAction.run("standby", "detach", shard(), "--name", PrimaryFacts.slotNameOf(link.standby()))
                                .explained("If it is permanently lost, give it up.")));
    }
}
