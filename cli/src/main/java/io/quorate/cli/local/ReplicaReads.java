package io.quorate.cli.local;

import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeRead;
import io.quorate.wal.merge.MergeResult;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads one particular replica of a multi-master shard. A client would move to another replica if that one failed. */
public final class ReplicaReads {
    private ReplicaReads() {}

    /** Returns what the replica at an address holds under a key. */
    public static Optional<KeyState> state(ClusterAdmin admin, ShardId shard, String address, Bytes key) {
        return ((MergeResult.Found) ask(admin, shard, address, new MergeQuery.Get(key))).state();
    }

    /** Returns all keys of the replica at an address. */
    public static List<KeyState> all(ClusterAdmin admin, ShardId shard, String address) {
        List<KeyState> states = new ArrayList<>();
        Optional<MergeQuery.Scan> rest = Optional.of(MergeQuery.Scan.all(MergeQuery.View.ALL));
        while (rest.isPresent()) {
            MergeResult.Page page = (MergeResult.Page) ask(admin, shard, address, rest.get());
            states.addAll(page.states());
            rest = page.next().map(rest.get()::continueAt);
        }
        return states;
    }

    private static MergeResult ask(ClusterAdmin admin, ShardId shard, String address, MergeQuery query) {
        return MergeResult.decode(
                admin.queryNode(address, shard, new MergeRead(VersionVector.EMPTY, query).encode(), Lsn.ZERO));
    }
}
