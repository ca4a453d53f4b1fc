package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.app.Inspectable.Backlog;
import io.quorate.statemachine.app.Inspectable.MessageCounts;
import io.quorate.statemachine.app.Inspectable.Report;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.UnsupportedVersionException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an application's report on its state for the status and the metrics. It asks again only if the state has changed or the report was partial, so an idle store
 * stays closed, and spends a bounded share of the time on that. Thread-safe; no caller waits for another.
 */
final class StateInspector {
    private static final Logger log = LoggerFactory.getLogger(StateInspector.class);

    /** A report is kept this many times as long as it took. */
    private static final int REST_FACTOR = 50;

    private record Seen(Position position, Report report, long atMillis, long keptUntilNanos) {}

    private final Inspectable application;
    private final QuerySnapshots snapshots;
    private final AtomicBoolean busy = new AtomicBoolean();
    private final long openedMillis = System.currentTimeMillis();
    private volatile Optional<Seen> last = Optional.empty();

    StateInspector(Inspectable application, QuerySnapshots snapshots) {
        this.application = application;
        this.snapshots = snapshots;
    }

    /** Returns why a build cannot work with a state that has just been opened. */
    static Optional<RuntimeException> incompatibility(Application application, StateStore store) {
        try {
            return application instanceof Inspectable inspectable
                    ? inspectable.incompatibility(store.view(Keyspace.USER)).map(UnsupportedVersionException::new)
                    : Optional.empty();
        } catch (StateStoreException e) { // The store reports its damage, and the replica is then repaired.
            log.debug("the application's state cannot be inspected", e);
            return Optional.empty();
        }
    }

    /** The caller has begun a use of the store. */
    Optional<Report> report(StateStore store) {
        boolean fresh = last.filter(seen -> seen.position().equals(store.position())
                                && !seen.report().partial()
                        || System.nanoTime() - seen.keptUntilNanos() < 0)
                .isPresent();
        if (!fresh && busy.compareAndSet(false, true)) {
            try (QuerySnapshots.Lease lease = snapshots.lease(store)) {
                long began = System.nanoTime();
                Report report = application.inspect(lease.view());
                long ended = System.nanoTime();
                last = Optional.of(new Seen(
                        lease.position(),
                        dated(report, 0),
                        System.currentTimeMillis(),
                        ended + (ended - began) * REST_FACTOR));
            } catch (RuntimeException e) { // What keeps the state from being read is reported as the replica's problem.
                log.debug("the application's state cannot be inspected", e);
                last = Optional.empty();
            } finally {
                busy.set(false);
            }
        }
        // What an earlier state had pending may be delivered by now, so it must not grow older while its report is
        // kept.
        return last.map(seen -> seen.position().equals(store.position())
                ? seen.report()
                : dated(seen.report(), Math.max(0, System.currentTimeMillis() - seen.atMillis())));
    }

    /** An event that the application cannot date came with the state that this replica has opened. All times move by the shift. */
    private Report dated(Report report, long shiftMillis) {
        MessageCounts messages = report.messages();
        return new Report(
                report.backlogs().stream()
                        .map(it -> it.events() == 0
                                ? it
                                : new Backlog(
                                        it.outbox(),
                                        it.events(),
                                        it.more(),
                                        Optional.of(it.oldestMillis().orElse(openedMillis) + shiftMillis),
                                        it.setAside(),
                                        it.fullPercent()))
                        .toList(),
                report.blockedIndexes(),
                new MessageCounts(
                        messages.inUse(),
                        messages.pending(),
                        messages.oldestMillis().map(millis -> millis + shiftMillis),
                        messages.refused()),
                report.badRow(),
                report.partial());
    }
}
