package io.quorate.wal.log;

import java.util.Objects;
import java.util.Optional;

/**
 * What a replica can apply: which feature levels its build has, and which versions of the apply function its application has.
 *
 * @param featureLevels of the build
 * @param applyVersions of the application
 */
public record VersionSupport(VersionRange featureLevels, VersionRange applyVersions) {
    /** From this feature level on a log may hold entries that change replication slots. */
    public static final int SLOTS = 2;

    /** From this feature level on a log may hold entries that change striped objects. */
    public static final int STRIPES = 3;

    /** From this feature level on a log may be succeeded for good. */
    public static final int SUCCESSION = 4;

    /** From this feature level on a standby stops for good where it finds that its primary has another entry. */
    public static final int DIVERGENCE = 5;

    /** From this feature level on a shard may have a witness, which leaders of earlier builds would take for a voter with data. */
    public static final int WITNESS = 6;

    /**
     * From this feature level of the metadata shard on, a cluster may have shards with other consensus engines than Raft. Earlier builds
     * would open such a shard with Raft, or drop the engine from its record. The level adds nothing to other shards.
     */
    public static final int ENGINES = 7;

    /** From this feature level on a shard may have a guard, with which an arbiter fences a primary and holds back its standby. */
    public static final int FAILOVER = 8;

    /** From this feature level on a shard may have timers, fenced appends, idempotency keys, and an application that keeps its own state. */
    public static final int EMBEDDING = 9;

    /** From this feature level on a shard may own only some keys, and a new timeline uses no earlier revision or epoch again. */
    public static final int OWNERSHIP = 10;

    /**
     * From this feature level on a log may hold the steps in which an application migrates its data after a raise of the apply version, and
     * the record of a timer takes an LSN even if the timer is no longer pending.
     */
    public static final int MIGRATIONS = 11;

    /** From this feature level on a log holds the digests of its entries' outcomes, and so does what is shipped or archived. */
    public static final int OUTCOMES = 12;

    /** From this feature level on tables may send and receive messages. */
    public static final int MESSAGES = 12;

    /** From this feature level on a shard that was never split may claim its keys. */
    public static final int CLAIMS = 12;

    /** From this feature level on an application may have a refusal leave its idempotency key unused. */
    public static final int RETRYABLE_REFUSALS = 12;

    /** From this feature level on tables check the keys that a row's constructor returns, and that the shard owns the range of a write. */
    public static final int KEY_CHECKS = 12;

    /** From this feature level on, shards count and keep the messages that they exchange, and a handler's exception is a refusal. */
    public static final int SERVICES = 13;

    /** The level of release 0.10. The table in {@code docs/internals/earlier-releases.md} lists what it adds. */
    public static final int SAFE_DEFAULTS = 14;

    /** From this feature level on a command's caller may be an end user, and each caller has idempotency keys of its own. */
    public static final int USERS = 14;

    /** Feature levels of this build: what may lie in a log, beside what the application puts there. */
    public static final VersionRange FEATURE_LEVELS = new VersionRange(1, SAFE_DEFAULTS);

    public VersionSupport {
        Objects.requireNonNull(featureLevels, "featureLevels");
        Objects.requireNonNull(applyVersions, "applyVersions");
    }

    /** This build with an application that has these versions. */
    public static VersionSupport ofThisBuild(VersionRange applyVersions) {
        return new VersionSupport(FEATURE_LEVELS, applyVersions);
    }

    /** Why entries of these versions cannot be applied; empty if they can. */
    public Optional<String> objection(LogVersions versions) {
        if (!featureLevels.contains(versions.featureLevel())) {
            return Optional.of("supports feature levels " + featureLevels + ", not " + versions.featureLevel());
        }
        return applyVersions.contains(versions.applyVersion())
                ? Optional.empty()
                : Optional.of("supports apply versions " + applyVersions + ", not " + versions.applyVersion());
    }
}
