package io.quorate.statemachine.client.net.silence;

/**
 * Decides when one connection is dead. It is pure, and counts checks instead of time, so that a pause of this process is not taken for
 * the silence of the other. Not thread-safe.
 */
final class SilenceDetector {
    static final long CHECK_MILLIS = 250;

    /** A connection that has just taken a large message may be quiet for this long, because a slow link delivers in bursts. */
    private static final int BULK_CHECKS = 10;

    /** Data above 16 KiB/s counts as a backlog. */
    private static final int BYTES_PER_CHECK = 4 << 10;

    /** If the other end does not report progress, the backlog gets the time that it needs at 2 KiB/s. */
    private static final int UNREPORTED_SLOWDOWN = 8;

    private static final long MAX_BACKLOG_BYTES = 8 << 20;
    private static final int MAX_GRACE_CHECKS = 8;

    private static final int MAX_TOLERATED_CHECKS = 60;

    /** The tolerated silence shrinks by one check after so many checks. */
    private static final int TOLERANCE_DECAY_CHECKS = 2;

    /** What the connection's owner must do after a check. */
    enum Step {
        WAIT,
        /** Send something that the other end must answer. */
        PROBE,
        /** Open a new connection, and pass its result to {@link #trialEnded}. */
        START_TRIAL,
        CLOSE
    }

    private final ConnectionUse use;
    private boolean peerReportsProgress;
    private boolean everRead;
    private boolean readSinceCheck;
    private long writtenAtRead;
    private long writtenAtCheck;

    /** An estimate of the bytes that a slow link has not delivered yet. */
    private long backlogBytes;

    /** No trial ends a shorter silence, because the node has recently answered on this connection after half as long. */
    private int toleratedChecks;

    private int checks;

    // The following fields describe the present silence. The last two are 0 until they are known.
    private int quietChecks;
    private int transferChecks;
    private boolean inTrial;
    private int firstTrialAt;
    private int closeAt;

    SilenceDetector(ConnectionUse use) {
        this.use = use;
    }

    void peerReportsProgress() {
        peerReportsProgress = true;
    }

    /** Notes that bytes have arrived. Returns false if they may be only the answer to a probe. */
    boolean read(long writtenBytes) {
        boolean unasked = quietChecks < use.probeChecks();
        if (quietChecks >= use.suspectChecks()) {
            toleratedChecks = Math.max(toleratedChecks, Math.min(MAX_TOLERATED_CHECKS, 2 * quietChecks));
        }
        everRead = true;
        readSinceCheck = true;
        writtenAtRead = writtenBytes;
        restart();
        return unasked;
    }

    /** Forgets the present silence. The owner abandons its trial. */
    void restart() {
        quietChecks = 0;
        transferChecks = 0;
        inTrial = false;
        firstTrialAt = 0;
        closeAt = 0;
    }

    /** @param writtenBytes all bytes that were given to the connection so far */
    Step check(long writtenBytes) {
        long drained = Math.max(0, backlogBytes - BYTES_PER_CHECK);
        backlogBytes = Math.min(MAX_BACKLOG_BYTES, drained + writtenBytes - writtenAtCheck);
        writtenAtCheck = writtenBytes;
        boolean quiet = !readSinceCheck && expectsAnswer(writtenBytes);
        readSinceCheck = false;
        if (quietChecks < use.suspectChecks() && toleratedChecks > 0 && ++checks % TOLERANCE_DECAY_CHECKS == 0) {
            toleratedChecks--;
        }
        if (!quiet) {
            return Step.WAIT;
        }
        quietChecks++;
        transferChecks = Math.max(transferChecks, (int) (backlogBytes / BYTES_PER_CHECK));
        int allowance =
                peerReportsProgress ? Math.min(BULK_CHECKS, transferChecks) : UNREPORTED_SLOWDOWN * transferChecks;
        if (quietChecks == use.probeChecks()) {
            return Step.PROBE;
        }
        if (closeAt > 0 && quietChecks >= closeAt || quietChecks - allowance >= use.giveUpChecks()) {
            return Step.CLOSE;
        }
        if (inTrial || closeAt > 0 || quietChecks < Math.max(use.suspectChecks(), allowance)) {
            return Step.WAIT;
        }
        inTrial = true;
        firstTrialAt = firstTrialAt == 0 ? quietChecks : firstTrialAt;
        return Step.START_TRIAL;
    }

    private boolean expectsAnswer(long writtenBytes) {
        return switch (use) {
            case RAFT, CALLS -> true;
            case CRASH_DETECTION -> everRead;
            case CLIENT -> !everRead || writtenBytes > writtenAtRead;
        };
    }

    /**
     * If the new connection had to wait, the link is congested or the node was paused, and the old one gets twice as long. A handshake
     * always gets the longest grace, because it takes much more work than the trial does.
     */
    void trialEnded(boolean answered) {
        if (inTrial && answered) {
            int grace = everRead ? Math.min(MAX_GRACE_CHECKS, 2 * (quietChecks - firstTrialAt)) : MAX_GRACE_CHECKS;
            closeAt = Math.max(toleratedChecks, quietChecks + 1 + grace);
        }
        inTrial = false;
    }
}
