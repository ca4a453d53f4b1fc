package io.quorate.statemachine.store.hosted;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.app.MigrationStage;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Optional;

/** The application that a replica runs, and what its state says of it. Thread-safe. */
public interface ShardApplication {
    /** Returns the application, whatever the role of this replica. */
    Application instance();

    /** Returns true if this replica is the ready leader of a primary. */
    boolean leads();

    /** Returns the feature level that this replica has applied. */
    int featureLevel();

    /** Returns where the shard's migration stands, if this replica {@link #leads}. */
    Optional<MigrationStage> migration();

    /** Returns the application's report on its state, if it makes one and this replica {@link #leads}. */
    Optional<Inspectable.Report> inspection();

    /** As {@link Inspectable#upgradeObjections}. Blocking. */
    List<String> upgradeObjections(int from, int to);

    /** Returns the calls of the application's requests that this replica has counted. */
    List<RequestTotals> requestTotals();

    /** Describes each kind of request for which the application keeps throwing exceptions on this replica. */
    List<String> failingRequests(long nowNanos);

    /** Returns true if this build of the application names the keys of its requests. */
    boolean namesKeys();

    /** Returns the oldest apply version that a start or a recovery of this replica may need; empty for a witness. */
    Optional<Integer> oldestNeededVersion();

    /** Returns the apply version that was in force after an entry, or a lower one where that is not known. */
    int applyVersionAfter(Lsn lsn);
}
