package io.quorate.statemachine.cluster.protocol;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.change;
import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.store.apply.SkipMark;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The operations that skip an entry: {@code skips.*} on the leader of the metadata shard, and {@code entry.*} on each member. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class SkipOps {
    public static final AdminOperation<Find, Skips> LIST = read("skips.list", Find.class, Skips.class, Access.STATUS);
    public static final AdminOperation<Entry, Pending> LOOK =
            read("skips.look", Entry.class, Pending.class, Access.OPERATOR);
    public static final AdminOperation<Entry, SkipRecord> PROPOSE =
            change("skips.propose", Entry.class, SkipRecord.class);
    public static final AdminOperation<Conclude, SkipRecord> CONCLUDE =
            change("skips.conclude", Conclude.class, SkipRecord.class);
    public static final AdminOperation<Group, Halt> HALTED =
            read("entry.look", Group.class, Halt.class, Access.OPERATOR);
    public static final AdminOperation<Mark, Held> HOLD = change("entry.hold", Mark.class, Held.class);
    public static final AdminOperation<Mark, Settled> SETTLE = change("entry.settle", Mark.class, Settled.class);

    public record Find(ShardId shard, Generation generation) {}

    public record Skips(List<SkipRecord> skips) {}

    public record Entry(String shard, Lsn lsn) {}

    public record Pending(ShardDescriptor descriptor, boolean underWay) {}

    public record Conclude(SkipRecord record, SkipRecord.State state, Optional<Integer> checksum) {}

    public record Group(UUID group) {}

    /** Where a replica has halted. All components are empty if it has not. */
    public record Halt(
            Optional<Lsn> parkedLsn,
            Optional<Long> index,
            Optional<Integer> checksum,
            Optional<Boolean> held,
            Optional<String> cause) {}

    public record Mark(UUID group, @JsonUnwrapped SkipMark mark, Optional<PeerId> peer) {
        public static Mark of(SkipRecord record, PeerId peer) {
            return new Mark(record.group(), record.mark(), Optional.of(peer));
        }
    }

    public record Held(@JsonUnwrapped Halt halt, List<Peer> peers) {}

    public record Settled(Lsn lsn, List<Peer> peers) {}

    private SkipOps() {}
}
