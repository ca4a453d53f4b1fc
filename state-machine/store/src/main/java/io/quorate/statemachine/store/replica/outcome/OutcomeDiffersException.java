package io.quorate.statemachine.store.replica.outcome;

/** A replica has computed another outcome than the one that could have been acknowledged. Its state must not be used any more. */
public final class OutcomeDiffersException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Who has computed the outcome that counts. */
    public enum Source {
        EARLIER_RUN("this replica had computed before its restart"),
        LEADER("the leader has computed"),
        MEMBER("another member has confirmed"),
        PRIMARY("the shard that acknowledged them has computed");

        private final String words;

        Source(String words) {
            this.words = words;
        }
    }

    private final long firstLsn;
    private final long lastLsn;
    private final Source source;
    private final boolean disputed;

    OutcomeDiffersException(long firstLsn, long lastLsn, Source source, boolean disputed) {
        super("this build gives "
                + (firstLsn == lastLsn ? "entry " + firstLsn : "one of the entries " + firstLsn + " to " + lastLsn)
                + " another outcome than " + source.words.replace("them", firstLsn == lastLsn ? "it" : "them")
                + (disputed ? ", and either may have been acknowledged" : "")
                + ". The application was changed without a new version, or is not deterministic");
        this.firstLsn = firstLsn;
        this.lastLsn = lastLsn;
        this.source = source;
        this.disputed = disputed;
    }

    /** Returns the first entry that is not known to have had the same outcome. */
    public long firstLsn() {
        return firstLsn;
    }

    /** Returns the entry after which the difference was found. */
    public long lastLsn() {
        return lastLsn;
    }

    public Source source() {
        return source;
    }

    /** Returns true if a client may have been given this replica's outcome, so that replacing its state may lose a write. */
    public boolean isDisputed() {
        return disputed;
    }
}
