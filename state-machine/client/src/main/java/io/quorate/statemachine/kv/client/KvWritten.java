package io.quorate.statemachine.kv.client;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Lsn;
import java.util.Optional;
import java.util.Set;

/**
 * A write that happened.
 *
 * @param lsn its place in the log; empty for concern ONE, where it may still be lost,
 *     and for a multi-master shard, which has no LSNs
 * @param missing voters that a concern above MAJORITY waited for in vain; the write is committed all the same
 * @param receipt present if the shard is multi-master
 * @param version that of what it wrote, if it has an LSN. The two are equal until the shard is restored, recovered or promoted
 */
@Stable
public record KvWritten(Optional<Lsn> lsn, Set<String> missing, Optional<KvReceipt> receipt, Optional<Long> version) {
    /** A write whose version is its LSN. */
    public KvWritten(Optional<Lsn> lsn, Set<String> missing, Optional<KvReceipt> receipt) {
        this(lsn, missing, receipt, lsn.map(Lsn::value));
    }

    /** A write to a shard that has a leader. */
    public KvWritten(Optional<Lsn> lsn, Set<String> missing) {
        this(lsn, missing, Optional.empty());
    }

    /** Returns the token with which a read at any replica sees this write; {@link SessionToken#NONE} if the shard has a leader. */
    public SessionToken token() {
        return receipt.map(KvReceipt::token).orElse(SessionToken.NONE);
    }

    public KvWritten {
        missing = Set.copyOf(missing);
    }
}
