package io.quorate.failover.detector;

/** What the evidence of one moment says, before {@link Hysteresis}. */
record Symptom(Health state, HealthCause cause, String reason) {
    static final Symptom NONE = new Symptom(Health.HEALTHY, HealthCause.NONE, "");
    static final Symptom NOT_OBSERVED =
            new Symptom(Health.UNKNOWN, HealthCause.NOT_OBSERVED, "it has not been observed yet");

    static Symptom degraded(HealthCause cause, String reason) {
        return new Symptom(Health.DEGRADED, cause, reason);
    }

    static Symptom failed(HealthCause cause, String reason) {
        return new Symptom(Health.FAILED, cause, reason);
    }

    static Symptom of(Assessment assessment) {
        return new Symptom(assessment.state(), assessment.cause(), assessment.reason());
    }

    Assessment since(long millis) {
        return new Assessment(state, cause, reason, millis);
    }

    /** Returns the assessment that follows another one. Its start changes only with the state. */
    Assessment after(Assessment before, long now) {
        return since(before.state() == state ? before.sinceMillis() : now);
    }
}
