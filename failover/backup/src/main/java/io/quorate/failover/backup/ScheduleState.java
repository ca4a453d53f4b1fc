package io.quorate.failover.backup;

import io.quorate.failover.backup.ScheduleLedger.PlaceReport;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** The two documents of the schedule in the metadata, and the rules by which they change. Pure. */
record ScheduleState(Optional<StoredSchedule> schedule, ScheduleLedger ledger) {
    static final ScheduleState NONE = new ScheduleState(Optional.empty(), ScheduleLedger.NONE);

    boolean has(ScheduleOps.Wanted wanted) {
        return schedule.filter(stored -> stored.wanted().equals(wanted)).isPresent();
    }

    /** Returns nothing if the cluster never had a schedule. */
    Optional<ScheduleDeclaration> declaration() {
        Optional<ScheduleOps.Wanted> wanted = schedule.map(StoredSchedule::wanted);
        return wanted.isEmpty() && ledger.declaredMillis() == 0
                ? Optional.empty()
                : Optional.of(new ScheduleDeclaration(declaredMillis(), wanted, lapsed()));
    }

    /** Release 0.4 sets a schedule without the ledger. */
    private long declaredMillis() {
        return Math.max(
                ledger.declaredMillis(),
                schedule.map(StoredSchedule::sinceMillis).orElse(0L));
    }

    Optional<ScheduleOps.Wanted> lapsed() {
        return ledger.lapsed().filter(any -> schedule.isEmpty());
    }

    /** The operator sets or removes the schedule. */
    ScheduleState declare(Optional<ScheduleOps.Wanted> wanted, long nowMillis) {
        return wanted.isEmpty() && equals(NONE)
                ? this
                : adopt(new ScheduleDeclaration(Math.max(declaredMillis() + 1, nowMillis), wanted));
    }

    /** Takes a declaration that is later than the present one. */
    ScheduleState adopt(ScheduleDeclaration other) {
        if (other.millis() <= declaredMillis()) {
            return this;
        }
        Optional<StoredSchedule> next = other.wanted()
                .map(wanted ->
                        StoredSchedule.replacing(schedule, wanted.marker().id(), wanted.schedule(), other.millis()));
        boolean samePlace = next.map(StoredSchedule::place).equals(schedule.map(StoredSchedule::place));
        return new ScheduleState(
                next,
                new ScheduleLedger(
                        other.millis(),
                        ledger.series(),
                        ledger.commits(),
                        other.lapsed(),
                        samePlace ? ledger.place().confirmed() : PlaceReport.NONE));
    }

    /** The backup of another cluster with this schedule was restored. What the operator has said here since then stands. */
    ScheduleState lapse(ScheduleDeclaration original) {
        return schedule.isPresent()
                ? this
                : adopt(new ScheduleDeclaration(original.millis(), Optional.empty(), original.wanted()));
    }

    /** A shard of a cluster with this schedule was promoted here. What the operator has said before that does not settle it. */
    ScheduleState inherit(ScheduleOps.Wanted original, long nowMillis) {
        return lapse(new ScheduleDeclaration(Math.max(declaredMillis() + 1, nowMillis), Optional.of(original)));
    }

    /** Returns the schedule that the cluster has, or should have. */
    Optional<ScheduleOps.Wanted> expected() {
        return schedule.map(StoredSchedule::wanted).or(this::lapsed);
    }

    /**
     * Compares the metadata with the newest backup in the place. If that has a commit which the metadata does not know, the cluster has gone
     * back in time: it begins a new series, and takes the backup's schedule if that is the later one.
     */
    ScheduleState reconcile(ScheduleOps.Confirm seen, long nowMillis) {
        ScheduleState known = this;
        Optional<UUID> marker = seen.declared()
                .flatMap(ScheduleDeclaration::wanted)
                .map(wanted -> wanted.marker().id());
        if (has(seen.schedule()) && marker.isPresent() && seen.sequence() > ledger.commitsOf(marker.get())) {
            long series = Math.max(nowMillis, Math.max(ledger.series(), seen.series()) + 1);
            known = new ScheduleState(
                            schedule, ledger.with(series, new ScheduleLedger.Commits(marker.get(), seen.sequence())))
                    .adopt(seen.declared().get());
        }
        if (!seen.commits() || !known.has(seen.schedule())) {
            return known;
        }
        UUID own = seen.schedule().marker().id();
        return new ScheduleState(
                known.schedule,
                known.ledger.with(
                        known.ledger.series(), new ScheduleLedger.Commits(own, known.ledger.commitsOf(own) + 1)));
    }

    /** @throws AdminException {@code REFUSED} if the cluster has another schedule, or none */
    ScheduleOps.Permit permit(ScheduleOps.Wanted wanted, List<PossibleLoss> losses) {
        if (!has(wanted)) {
            throw new AdminException(AdminError.REFUSED, "the schedule has changed");
        }
        return new ScheduleOps.Permit(
                ledger.series(), ledger.commitsOf(wanted.marker().id()), losses);
    }

    ScheduleState withSchedule(UnaryOperator<StoredSchedule> change) {
        return new ScheduleState(schedule.map(change), ledger);
    }

    ScheduleState withPlace(UnaryOperator<PlaceReport> change) {
        return new ScheduleState(schedule, ledger.with(change.apply(ledger.place())));
    }
}
