package io.quorate.statemachine.store.replica.outcome;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LoggedOutcome;
import io.quorate.wal.ship.OutcomeDigest;

/**
 * Chains the outcomes of a log's entries: which record took each LSN, whether it was refused, and its {@link EntryEffects}. The row {@code
 * digest1} of {@link Keyspace#SYSTEM} holds the {@link OutcomeDigest}, so every copy of the state has it.
 *
 * <p>Earlier releases leave the row as it is. It then names another LSN than the state's, and the chain begins again. An instance is owned by
 * the thread that applies.
 */
public final class OutcomeChain {
    private static final Bytes KEY = Bytes.utf8("digest1");
    private static final long REFUSED = 1;

    private final EntryEffects effects = new EntryEffects();
    private long origin;
    private long lsn;
    private long value;
    private long storedLsn;
    private long lastCallLsn;
    private boolean refused;
    private boolean restarts;

    /** @param whole false while the store has only a part of a copied state */
    public OutcomeChain(StateStore store, boolean whole) {
        lsn = store.position().lsn().value();
        origin = lsn;
        storedLsn = lsn;
        store.view(Keyspace.SYSTEM)
                .get(KEY)
                .filter(row -> whole)
                .map(row -> Decoder.decode("the digest of outcomes", row, OutcomeDigest::read))
                .filter(stored -> stored.lsn() == lsn)
                .ifPresent(stored -> {
                    origin = stored.origin();
                    value = stored.value();
                });
    }

    /** Returns what must hear of the changes of the entry that is being applied. */
    public EntryEffects effects() {
        return effects;
    }

    /** Notes that the application has decided the outcome of the entry that is being applied. */
    public void decided(boolean isRefused) {
        refused = isRefused;
        lastCallLsn = lsn + 1;
    }

    /** Lets a new chain begin after the entry that is being applied. Every replica must do that at the same entry. */
    public void restart() {
        restarts = true;
    }

    /** Adds an entry of any kind, after its effect. */
    public void add(LogEntry entry) {
        lsn = entry.lsn().value();
        long identity = EntryEffects.mix(lsn) + entry.record().checksum();
        value += EntryEffects.mix(EntryEffects.mix(identity) + effects.drain() + (refused ? REFUSED : 0));
        if (restarts) {
            origin = lsn;
            value = 0;
        }
        refused = false;
        restarts = false;
    }

    public OutcomeDigest digest() {
        return new OutcomeDigest(origin, lsn, value & LoggedOutcome.DIGEST_MASK);
    }

    /** Returns the last entry that the application was called for, or 0 if there was none since the state was loaded. */
    public long lastCallLsn() {
        return lastCallLsn;
    }

    public void drain(StateBatch batch) {
        if (lsn != storedLsn) {
            batch.put(
                    Keyspace.SYSTEM,
                    KEY,
                    OutcomeDigest.write(new Encoder(), digest()).toBytes());
            storedLsn = lsn;
        }
    }
}
