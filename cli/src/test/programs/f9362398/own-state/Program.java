import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.server.QuorateServer;
import io.quorate.statemachine.app.Codec;
import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.TypedShard;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Uses an own state, with listeners, timers and idempotency keys. The arguments are the file for the results, a directory, and two free addresses. */
public final class Program {
    private static final class Listener implements ShardListener.OfEntries {
        private final CompletableFuture<FencingToken> token = new CompletableFuture<>();
        private final CompletableFuture<ApplyResult> fired = new CompletableFuture<>();

        @Override
        public void leadershipGained(FencingToken gained) {
            token.complete(gained);
        }

        @Override
        public void applied(LogEntry entry, ApplyResult result) {
            entry.record().timer().ifPresent(id -> fired.complete(result));
        }

        @Override
        public void gap(Lsn resumesAfter) {}
    }

    public static void main(String[] args) throws Exception {
        NodeBuilder builder = QuorateNode.builder("n1", args[2], Path.of(args[1]))
                .application(AccountBook::new)
                .bootstrap(List.of(args[2]))
                .initialShard("raft", "ledger")
                .initialShard("paxos", "ledger", Consensus.of("paxos"))
                .initialShard("gossip", "kv", Consensus.GOSSIP);
        try (QuorateServer server = QuorateServer.builder(builder).failover().start();
                ClusterAdmin admin = ClusterAdmin.of(args[2])) {
            QuorateNode node = server.node();
            node.awaitFormed(Duration.ofMinutes(2));
            for (String engine : List.of("raft", "paxos")) {
                ownState(node, new ShardId(engine));
                retries(node.client().shard(new ShardId(engine)));
            }
            MultiMasterClient gossip = MultiMasterClient.of(node.client().shard(new ShardId("gossip")));
            gossip.incrementAsync(utf8("counter"), 5).join();
            Results.show("async counter", gossip.readAsync(utf8("counter")).join().item().map(item -> item.counter()));
            existingFiles(admin, node, Path.of(args[1]).resolveSibling("files"));
            ShardVerification verified = admin.verify(new ShardId("raft"));
            Results.show("verify", verified.shard(), verified.result(), verified.replicas().stream().map(ShardVerification.Replica::node));
        }
        Results.save(args[0]);
    }

    private static void ownState(QuorateNode node, ShardId id) throws Exception {
        ShardClient shard = node.client().shard(id);
        TypedShard<String, String> ledger = TypedShard.of(shard, Codec.UTF8, Codec.UTF8);
        Listener listener = new Listener();
        try (Closeable listening = node.listen(id, listener)) {
            FencingToken token = listener.token.get(2, TimeUnit.MINUTES);
            Results.show(id + " timeline", token.timeline());
            Results.show(id + " fenced", describe(shard.fenced(token).appendAndWait(utf8("fenced"))));
            Results.fails(id + " refusal", () -> ledger.appendAndWait("refuse"));
            ledger.appendAndWait("after:3600000:never");
            Results.show(id + " cancel", ledger.appendAndWait("cancel:never"), ledger.append("cancel:never").join());
            ledger.appendAndWait("after:1:soon");
            Results.show(id + " timer", listener.fired.get(2, TimeUnit.MINUTES).value(), ledger.queryAndWait("all"));
        }
    }

    private static void retries(ShardClient shard) {
        ShardClient keyed = shard.idempotent(new IdempotencyKey("order-17"));
        for (String command : List.of("once", "once", "other")) {
            Results.show(shard.id() + " keyed " + command, describe(keyed.appendAndWait(utf8(command))));
            shard.appendAndWait(utf8("between"));
        }
    }

    private static Object describe(AppendOutcome outcome) {
        return outcome instanceof AppendOutcome.Rejected rejected
                ? rejected.reason()
                : ((AppendOutcome.Committed) outcome).result().value();
    }

    private static void existingFiles(ClusterAdmin admin, QuorateNode node, Path files) throws IOException {
        Path state = Files.createDirectories(files).resolve(MemoryState.FILE);
        try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(state))) {
            out.writeUTF("imported;");
        }
        ShardId shard = new ShardId("imported");
        admin.createShardFrom(files, shard, new AccountBook(), List.of(), 1, Consensus.RAFT);
        Results.show("shard from files", describe(node.client().shard(shard).appendAndWait(utf8("new"))));
    }
}
