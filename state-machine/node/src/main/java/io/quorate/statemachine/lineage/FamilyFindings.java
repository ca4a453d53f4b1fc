package io.quorate.statemachine.lineage;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.lineage.Family.Link;
import io.quorate.statemachine.ship.ShipTarget;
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
        return Optional.of(new ClusterFinding(
                Code.RESTORE_FENCED,
                "",
                shard(),
                describeHeld(member.restoreObstacle(family).orElse("its standby did not answer then")),
                member.successor(family).isPresent()
                        ? List.of(NextAction.giveUp("shards", "remove", shard()))
                        : List.of(NextAction.WAIT, NextAction.giveUp("standby", "promote", shard()))));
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
                                + ", was removed or replaced; it may have writes that the successor lacks",
                        List.of(NextAction.INSPECT)));
    }

    String describeHeld(String why) {
        return "shard " + shard() + " is restored as a standby and takes no writes, because " + why
                + ". If the other side takes writes, remove this one. If that is gone, or this one is to replace it, run"
                + " 'quorate standby promote " + shard() + "'";
    }

    /** Reports another side that takes writes, as this one or its halves do. */
    static ClusterFinding ofWritableSide(Family family, Side own, Side other, String address) {
        String cause = family.isSplit(own) || family.isSplit(other)
                ? " also takes writes, because nothing fences the halves of a split; run 'quorate standby demote' for the shard"
                        + " or the halves at the outdated side"
                : " also takes writes, because one of the two was restored while the other was unreachable; run"
                        + " 'quorate standby demote " + own.shard() + "' at the outdated one";
        return new ClusterFinding(
                Code.TWO_SIDES, "", own.shard().value(), other + " at " + address + cause, List.of(NextAction.INSPECT));
    }

    /** @param receivers where this primary's slots ship to */
    List<ClusterFinding> ofStandbys(List<ShipTarget> receivers) {
        Declarations declared = new Declarations(member, family);
        return Stream.concat(
                        declared.unfedStandbys(receivers).stream().map(link -> ofUnfed(link, declared)),
                        declared.unconfirmedDetachments(receivers).stream().map(this::ofDetachment))
                .toList();
    }

    private ClusterFinding ofUnfed(Link link, Declarations declared) {
        String slot = Declarations.slotNameOf(link.standby());
        List<String> attach = new ArrayList<>(List.of("standby", "attach", shard()));
        attach.add(String.join(",", link.attachment().addresses()));
        attach.addAll(List.of("--as", link.standby().shard().value(), "--name", slot));
        if (link.attachment().awaited()) {
            attach.add("--wait");
        }
        NextAction giveUp = NextAction.giveUp("standby", "detach", shard(), "--name", slot);
        // The halves of a split cannot ship to the standby of the whole.
        boolean split = member.splitAfter().isPresent();
        return new ClusterFinding(
                Code.STANDBY_STOPPED,
                "",
                shard(),
                "shard " + shard() + ": " + declared.describeUnfed(link) + "; "
                        + (split ? "give each half a standby, and" : "attach it, or")
                        + " give it up with 'quorate standby detach " + shard() + " --name " + slot + "'",
                split
                        ? List.of(NextAction.INSPECT, giveUp)
                        : List.of(NextAction.WAIT, NextAction.run(attach.toArray(String[]::new)), giveUp));
    }

    private ClusterFinding ofDetachment(Link link) {
        return new ClusterFinding(
                Code.DETACHMENT_UNCONFIRMED,
                "",
                shard(),
                "shard " + shard() + ": " + link.standby()
                        + " has not confirmed its detachment, so this shard stops if that is promoted or promotes itself."
                        + " If it is lost permanently, run 'quorate standby detach " + shard() + " --name "
                        + Declarations.slotNameOf(link.standby()) + "'",
                List.of(NextAction.WAIT, NextAction.INSPECT));
    }
}
