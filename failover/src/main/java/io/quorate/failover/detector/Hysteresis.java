package io.quorate.failover.detector;

/** Turns symptoms into a state that does not flap: a symptom must last to count, and so must its absence. */
final class Hysteresis {
    private static final long NEVER = Long.MIN_VALUE / 2;
    private static final int MAX_DOUBLINGS = 2;

    /** A symptom within this many recovery times after a recovery is a relapse. */
    private static final int RELAPSE_WINDOW = 12;

    private final long degradeMillis;
    private final long failMillis;
    private final long recoverMillis;

    private Assessment current;
    private Health evidence = Health.UNKNOWN;
    private long badSince;
    private long failingSince;
    private long degradedUntil = NEVER;
    private long failedUntil = NEVER;
    private int doublings;
    private String lastReason = "";

    /** @param failMillis how long evidence of a failure counts only as a degradation */
    Hysteresis(HealthSettings settings, long failMillis, long now) {
        this.degradeMillis = settings.degradeAfter().toMillis();
        this.recoverMillis = settings.recoverAfter().toMillis();
        this.failMillis = failMillis;
        this.current = Symptom.NOT_OBSERVED.since(now);
    }

    Assessment current() {
        return current;
    }

    /** Returns whether repeating the last symptom would change nothing. */
    boolean isSettled() {
        return !isBad(evidence) && !isBad(current.state());
    }

    void update(Symptom symptom, long now) {
        if (!isBad(evidence)) {
            badSince = now;
        }
        if (evidence != Health.FAILED) {
            failingSince = now;
        }
        evidence = symptom.state();
        boolean failed =
                evidence == Health.FAILED && (current.state() == Health.FAILED || now - failingSince >= failMillis);
        // A node that returns shows lesser symptoms for a moment, which must not prolong its recovery.
        if (failed || isBad(evidence) && !staysFailed(now)) {
            if (!failed && !isBad(current.state()) && now - badSince < degradeMillis) {
                return;
            }
            postponeRecovery(failed, now);
            lastReason = symptom.reason();
        }
        current = (failed || evidence == Health.UNKNOWN ? symptom : damped(symptom, now)).after(current, now);
    }

    private void postponeRecovery(boolean failed, long now) {
        if (!isBad(current.state())) {
            boolean relapse = now - degradedUntil < RELAPSE_WINDOW * recoverMillis;
            doublings = relapse ? Math.min(doublings + 1, MAX_DOUBLINGS) : 0;
        }
        degradedUntil = now + (recoverMillis << doublings);
        if (failed) {
            failedUntil = now + recoverMillis;
        }
    }

    private Symptom damped(Symptom symptom, long now) {
        if (staysFailed(now)) {
            return recovering(Health.FAILED);
        }
        if (isBad(evidence)) {
            return Symptom.degraded(symptom.cause(), symptom.reason());
        }
        return now < degradedUntil ? recovering(Health.DEGRADED) : symptom;
    }

    private boolean staysFailed(long now) {
        return current.state() == Health.FAILED && now < failedUntil;
    }

    private Symptom recovering(Health state) {
        return new Symptom(state, HealthCause.RECOVERING, "it is recovering (last symptom: " + lastReason + ")");
    }

    private static boolean isBad(Health state) {
        return state == Health.DEGRADED || state == Health.FAILED;
    }
}
