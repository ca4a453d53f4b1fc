import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.failover.FailoverAdmin;
import io.quorate.failover.RebalanceReport;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.ShardRoles;
import io.quorate.statemachine.app.Codec;
import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.TypedShard;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.node.TypedAdmin;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.subscribe.AuditedEntry;
import io.quorate.statemachine.subscribe.KeyChange;
import io.quorate.statemachine.subscribe.Subscription;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Uses the API that release 0.3 added. The arguments are the file for the results, a directory, and two free addresses. */
public final class Program {
    private static final ShardId KEYS = new ShardId("keys");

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
        values();
        NodeBuilder builder = QuorateNode.builder("n1", args[2], Path.of(args[1]))
                .application(AccountBook::new)
                .bootstrap(List.of(args[2]))
                .initialShard("keys", "kv")
                .initialShard("raft", "ledger")
                .initialShard("paxos", "ledger", Consensus.of("paxos"))
                .initialShard("gossip", "kv", Consensus.GOSSIP);
        try (QuorateServer server = QuorateServer.builder(builder).failover().start();
                ClusterAdmin admin = ClusterAdmin.of(args[2])) {
            QuorateNode node = server.node();
            node.awaitFormed(Duration.ofMinutes(2));
            Results.show("formed", node.isFormed());
            for (String engine : List.of("raft", "paxos")) {
                ownState(node, new ShardId(engine));
                retries(node.client().shard(new ShardId(engine)));
            }
            changes(admin, KvClient.of(node.client().shard(KEYS)));
            MultiMasterClient gossip = MultiMasterClient.of(node.client().shard(new ShardId("gossip")));
            gossip.incrementAsync(utf8("counter"), 5).join();
            Results.show("async counter", gossip.readAsync(utf8("counter")).join().item().map(item -> item.counter()));
            existingFiles(admin, node, Path.of(args[1]).resolveSibling("files"));
            typedAdmin(admin.typed());
            ShardVerification verified = admin.verify(new ShardId("raft"));
            Results.show("verify", verified.shard(), verified.result(), verified.replicas().stream().map(ShardVerification.Replica::node));
            RebalanceReport rebalance = FailoverAdmin.of(admin).rebalance(true, step -> {});
            Results.show("rebalance", rebalance.isComplete(), rebalance.moves(), FailoverAdmin.of(admin).policy().rebalance());
            QuorateServer.Sample build = server.samples().get("quorate_build_info").get(0);
            Results.show("build metric", build.value(), build.labels().containsKey("version"));
        }
        Results.save(args[0]);
    }

    private static void values() {
        Results.show("key digest", new IdempotencyKey("order-17").digest());
        Results.fails("empty key", () -> new IdempotencyKey(""));
        KvCommand put = KvCommand.put(utf8("key"), utf8("value"), Duration.ofMinutes(5));
        Results.show("put with a time to live", put.encode(), ((KvCommand.Put) KvCommand.decodeWithTtl(put.encode())).ttl());
        ShardRoles roles = new ShardRoles(Map.of("team-*", AccessRole.WRITER));
        Results.show("shard roles", Stream.of("team-a", "other").map(ShardId::new).map(roles::on));
        AccessToken token = AccessToken.generate();
        AccessPolicy policy = AccessPolicy.builder().token("app", Optional.empty(), roles, token.sha256()).build();
        Results.show("cluster role of a token for shards", policy.ofToken(token.secret()).role());
    }

    private static void ownState(QuorateNode node, ShardId id) throws Exception {
        ShardClient shard = node.client().shard(id);
        TypedShard<String, String> ledger = TypedShard.of(shard, Codec.UTF8, Codec.UTF8);
        Listener listener = new Listener();
        try (Closeable listening = node.listen(id, listener)) {
            FencingToken token = listener.token.get(2, TimeUnit.MINUTES);
            FencingToken earlier = new FencingToken(token.group(), token.timeline(), token.epoch() - 1);
            Results.show(id + " timeline", token.timeline());
            Results.show(id + " fenced", describe(shard.fenced(token).appendAndWait(utf8("fenced"))));
            Results.show(id + " stale fence", describe(shard.fenced(earlier).appendAndWait(utf8("stale"))));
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

    private static void changes(ClusterAdmin admin, KvClient kv) {
        admin.typed().changeSlot(KEYS, SlotCommand.of(SlotCommand.Operation.CREATE, "audit"));
        kv.put(utf8("lasting"), utf8("1"), Duration.ofHours(1));
        kv.compareAndSet(utf8("lasting"), Optional.empty(), Optional.of(utf8("2")));
        kv.putAsync(utf8("brief"), utf8("3"), Duration.ofMillis(1)).join();
        List<AuditedEntry> seen = new ArrayList<>();
        Subscription subscription = Subscription.withOutcomes(admin, KEYS, "audit", (entries, upTo) -> seen.addAll(entries));
        while (seen.size() < 4) {
            subscription.deliver();
        }
        Results.show("outcomes", seen.stream().map(AuditedEntry::outcome));
        Results.show("changes", seen.stream()
                .filter(audited -> audited.outcome() == AuditedEntry.Outcome.TOOK_EFFECT)
                .flatMap(audited -> KeyChange.of(audited.entry().orElseThrow()).stream())
                .map(change -> List.of(change.type(), change.key(), change.value())));
        Results.show("after the expiry", Stream.of("lasting", "brief").map(key -> kv.get(utf8(key)).map(KvEntry::value)));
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

    private static void typedAdmin(TypedAdmin admin) {
        Results.show("created", admin.createShard(new ShardId("typed"), "kv", List.of(), 1).descriptor().shard());
        Results.show("shards", admin.shards().stream().map(shard -> shard.descriptor().shard().value()).sorted());
        Results.show("zone", admin.placeNode(new NodeId("n1"), "east/a").zone(), admin.nodes().stream().map(node -> node.isRegistered()));
        Results.show("slots", admin.slots(KEYS).stream().map(slot -> List.of(slot.name(), slot.condition(), slot.isActive())));
        ReplicaStatus leader = admin.leader(KEYS);
        Results.show("leader", leader.node(), leader.leads(), leader.application(), leader.isStandby());
        Results.show("status", admin.status().stream().map(NodeStatus::node), admin.look().silent());
        Results.show("checkpoint", admin.checkpoint(KEYS).size());
        Results.show("upgrade of a new shard", admin.upgradeShard(KEYS, OptionalInt.empty(), true).raised());
        Results.fails("unknown node", () -> admin.removeNode(new NodeId("none")));
    }
}
