package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries at which a log's apply version rose, from feature level 10 on. They tell which version a standby or an archive needs in order
 * to continue from an earlier entry. A log that has only ever had version 1 stores nothing. The row {@code raises1} of {@link
 * Keyspace#SYSTEM} holds:
 *
 * <pre>
 * format:1 { lsn:8 before:4 after:4 }
 * </pre>
 *
 * <p>One thread applies; any thread may call {@link #versionAfter}.
 */
public final class StoredVersionSteps {
    private static final Bytes KEY = Bytes.utf8("raises1");
    private static final int FORMAT = 1;

    /** The first step may change nothing, if its entry only reached the feature level. */
    private record Step(long lsn, int before, int after) {}

    private final int first;
    private volatile List<Step> steps;
    private volatile LogVersions current;

    /** @param first the apply version with which this replica's log begins */
    StoredVersionSteps(StateStore store, int first, LogVersions current) {
        this.first = first;
        this.current = current;
        this.steps = store.view(Keyspace.SYSTEM)
                .get(KEY)
                .map(StoredVersionSteps::decode)
                .orElse(List.of());
    }

    /** Follows an entry that has just been applied, and has left these versions in force. */
    void placed(Lsn lsn, LogVersions now, StateBatch batch) {
        LogVersions before = current;
        boolean rose = now.applyVersion() > before.applyVersion();
        boolean begins = !isRecorded(before) && now.applyVersion() > 1;
        if (isRecorded(now) && (rose || begins)) {
            List<Step> more = new ArrayList<>(steps);
            more.add(new Step(lsn.value(), before.applyVersion(), now.applyVersion()));
            steps = List.copyOf(more);
            batch.put(Keyspace.SYSTEM, KEY, encode(more));
        }
        current = now;
    }

    private static boolean isRecorded(LogVersions versions) {
        return versions.featureLevel() >= VersionSupport.OWNERSHIP;
    }

    /** Returns the apply version that was in force after an entry, or a lower one where that was not recorded. */
    public int versionAfter(Lsn lsn) {
        LogVersions now = current;
        List<Step> known = steps;
        if (known.isEmpty()) {
            return isRecorded(now) ? now.applyVersion() : Math.min(first, now.applyVersion());
        }
        int version = Math.min(first, known.get(0).before());
        for (Step step : known) {
            version = step.lsn() <= lsn.value() ? step.after() : version;
        }
        return version;
    }

    private static Bytes encode(List<Step> steps) {
        Encoder out = new Encoder().u8(FORMAT);
        steps.forEach(step -> out.u64(step.lsn()).i32(step.before()).i32(step.after()));
        return out.toBytes();
    }

    private static List<Step> decode(Bytes row) {
        return Decoder.decode(
                "the raises of the apply version",
                row,
                in -> in.version(FORMAT).untilEnd(step -> new Step(step.u64(), step.i32(), step.i32())));
    }
}
