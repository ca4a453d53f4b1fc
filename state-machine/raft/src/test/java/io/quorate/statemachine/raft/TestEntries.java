package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.group.TestGroup;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Entries of one shard as Ratis brings them to be applied, in term 1. */
public final class TestEntries {
    public static final ShardDescriptor SHARD = new ShardDescriptor(
            new ClusterId(UUID.randomUUID()),
            new ShardId("s1"),
            Generation.FIRST,
            "test",
            List.of(TestGroup.peer("a")));

    /** That every batch carries. */
    public static final long CLUSTER_TIME = 7;

    private TestEntries() {}

    /** Of one record. */
    public static EntryBatch batch(Generation generation, int bytes) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.wrap(new byte[bytes]));
        return new EntryBatch(SHARD.cluster(), generation, CLUSTER_TIME, List.of(record));
    }

    /** Which this peer did not submit. */
    static TransactionContext replicated(long index, EntryBatch batch) {
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setLogData(
                                UnsafeByteOperations.unsafeWrap(batch.encode().buffer())))
                .build();
        return TransactionContext.newBuilder()
                .setServerRole(RaftPeerRole.FOLLOWER)
                .setStateMachine(new BaseStateMachine())
                .setLogEntry(entry)
                .build();
    }
}
