package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Upgrade;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Versions;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.status.NeededVersions;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardApplication;
import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.statemachine.store.hosted.VersionSurvey;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.slot.Slot;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** What a node tells and does about the versions of a shard's log. Blocking. */
public final class VersionOperations {
    private VersionOperations() {}

    /** What the members support, what is in force and what could be. */
    static Versions survey(ManagedShard shard) {
        VersionSurvey survey = shard.surveyVersions().join();
        return new Versions(survey.agreed(), survey.newest(), survey.support(), survey.silent());
    }

    /**
     * Raises the versions on the leader, or only says who stands against it: {@code {shard, featureLevel?, applyVersion?, dryRun?}};
     * what is not given is the newest that all members have and the ceiling allows.
     */
    static Upgrade raise(ManagedShard shard, LogOps.Raise request, Duration timeout, LevelCeiling ceiling) {
        checkLeads(shard);
        VersionSurvey survey = shard.surveyVersions().join();
        LogVersions newest = survey.newest();
        int current = survey.agreed().featureLevel();
        int level = request.featureLevel()
                .orElseGet(() -> ceiling.defaultLevel(request.shard(), current, newest.featureLevel()));
        request.featureLevel()
                .flatMap(named -> ceiling.objection(request.shard(), current, named))
                .ifPresent(why -> {
                    throw new AdminException("FEATURE_LEVEL", why);
                });
        LogVersions wanted = DescriptorJson.parse(
                () -> new LogVersions(level, request.applyVersion().orElse(newest.applyVersion())));
        boolean changes = !wanted.equals(survey.agreed());
        List<String> objections = changes ? survey.objections(wanted) : List.of();
        int from = survey.agreed().applyVersion();
        List<String> ofApplication =
                objections.isEmpty() && wanted.applyVersion() > from && shard.ordering() == Ordering.TOTAL
                        ? shard.hostedApplication().upgradeObjections(from, wanted.applyVersion())
                        : List.of();
        if (request.dryRun().orElse(false)) {
            return new Upgrade(
                    survey.agreed(),
                    wanted,
                    objections.isEmpty() ? ofApplication : objections,
                    Optional.empty(),
                    false);
        } else if (!ofApplication.isEmpty()) {
            throw new AdminException(
                    AdminError.REFUSED, "not raised to " + wanted + ": " + String.join("; ", ofApplication));
        }
        if (changes && survey.awaitsAnswers(wanted)) { // A silent member may have less than those that answered.
            throw new AdminException(
                    AdminError.UNREACHABLE, "not raised to " + wanted + ": " + String.join("; ", objections));
        }
        // Without a change nothing is written: the versions are already in force, as in a new metadata shard.
        Lsn lsn = changes || request.repeats()
                ? raised(shard.raiseVersions(wanted, timeout).join())
                : shard.status().applied();
        return new Upgrade(survey.agreed(), wanted, objections, Optional.of(lsn), changes);
    }

    private static Lsn raised(AppendOutcome outcome) {
        if (outcome instanceof Rejected rejected && rejected.reason() == RejectReason.UNAVAILABLE) {
            throw new AdminException(AdminError.UNREACHABLE, rejected.message());
        }
        return new Lsn(committed(outcome, "the versions were raised"));
    }

    /** Returns what a replica reports about the apply versions that are needed; empty for a witness or a gossip replica. */
    static Optional<NeededVersions> needed(ManagedShard shard, LogStatus status) {
        if (shard.ordering() != Ordering.TOTAL) {
            return Optional.empty();
        }
        ShardShipping shipping = shard.shipping();
        ShardApplication application = shard.hostedApplication();
        Map<String, Integer> standbys = new HashMap<>();
        Map<String, Integer> archives = new HashMap<>();
        for (SlotStatus listed : status.leads() ? shard.slots() : List.<SlotStatus>of()) {
            Slot slot = listed.slot();
            Lsn base = shipping.progress(slot.name())
                    .map(ShipProgress::replaysAfter)
                    .orElse(Lsn.ZERO);
            if (ArchiveTarget.isOne(slot.target())) {
                archives.put(slot.name(), application.applyVersionAfter(base));
            } else if (!slot.target().isEmpty()) {
                // The slot knows a standby's position while no sender has heard from it.
                Lsn last = new Lsn(Math.max(base.value(), slot.confirmed().value()));
                standbys.put(
                        slot.name(),
                        last.compareTo(status.applied()) >= 0
                                ? status.versions().applyVersion()
                                : application.applyVersionAfter(last));
            }
        }
        return application.oldestNeededVersion().map(own -> new NeededVersions(own, standbys, archives));
    }

    /**
     * The LSN of an entry that did what it was for.
     *
     * @param what it is, as a sentence without its end
     * @throws AdminException {@code REFUSED}, {@code NOT_LEADER} or {@code INDETERMINATE} if it did not, or that is not known
     */
    public static long committed(AppendOutcome outcome, String what) {
        if (outcome instanceof Committed done && !done.result().refused()) {
            return done.lsn().value();
        }
        if (outcome instanceof Committed refused) {
            throw new AdminException("REFUSED", refused.result().value().utf8());
        }
        if (outcome instanceof Rejected rejected) {
            boolean moved = rejected.reason() == RejectReason.NOT_LEADER;
            throw new AdminException(moved ? "NOT_LEADER" : "REFUSED", rejected.message());
        }
        throw new AdminException("INDETERMINATE", "it is not known whether " + what + ": " + outcome);
    }

    /**
     * Waits until a majority has confirmed this leader, and it has applied all that was committed before the call.
     *
     * @throws AdminException {@code NOT_LEADER} otherwise
     */
    static void confirmLeads(ManagedShard shard, Duration timeout) {
        checkLeads(shard);
        try {
            shard.shipping().fencing().catchUp(timeout).join();
        } catch (CompletionException e) {
            throw new AdminException(
                    AdminError.NOT_LEADER,
                    "no majority confirms the leader of shard "
                            + shard.descriptor().shard(),
                    e);
        }
    }

    /** @throws AdminException {@code NOT_LEADER} if it does not */
    static void checkLeads(ManagedShard shard) {
        if (!shard.status().leads()) {
            throw new AdminException(
                    "NOT_LEADER",
                    "this replica does not lead shard " + shard.descriptor().shard());
        }
    }
}
