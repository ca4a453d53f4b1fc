import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.failover.FailoverAdmin;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.client.OrderedWriter;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvItem;
import io.quorate.statemachine.kv.client.KvReceipt;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.kv.client.SessionToken;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.slot.EntryOutcomes;
import io.quorate.wal.slot.SlotCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/** Uses the API that release 0.2 added. The arguments are the file for the results, a directory, and two free addresses. */
public final class Program {
    private static final NodeId N1 = new NodeId("n1");
    private static final Bytes KEY = utf8("key");

    private static final class JobsWithOutcomes extends Jobs {
        @Override
        public boolean tookEffect(ApplyResult result) {
            return !result.value().isEmpty();
        }
    }

    public static void main(String[] args) throws Exception {
        values();
        NodeBuilder node = QuorateNode.builder("n1", args[2], Path.of(args[1])).application(JobsWithOutcomes::new);
        Results.show("node defaults", node.membership(), node.diskReserveBytes(), node.tls(), node.access());
        try (QuorateServer server = QuorateServer.builder(node)
                        .http(args[3])
                        .failover()
                        .start();
                ClusterAdmin admin = ClusterAdmin.of(args[2]);
                QuorateClient client = QuorateClient.of(args[2])) {
            ClusterId cluster = admin.init(1);
            for (String engine : List.of("raft", "paxos")) {
                ShardId shard = new ShardId(engine);
                admin.createShard(shard, "jobs", List.of(), 1, Consensus.of(engine));
                Results.show(
                        engine + " shard",
                        admin.find(shard).consensus().engine(),
                        admin.members(shard).roles());
                Jobs.exercise(admin, client.shard(shard));
                orderedWrites(admin, client, shard);
            }
            for (String policy : List.of("lww", "siblings")) {
                admin.createShard(new ShardId(policy), "kv", List.of(), 1, Consensus.GOSSIP.with("conflicts", policy));
                conflicts(client.shard(new ShardId(policy)));
            }
            dataTypes(
                    MultiMasterClient.of(client.shard(new ShardId("siblings"))),
                    MultiMasterClient.of(client.shard(new ShardId("lww"))));
            Results.fails(
                    "unknown engine",
                    () -> admin.createShard(new ShardId("other"), "kv", List.of(), 1, Consensus.of("none")));
            Results.show(
                    "binding",
                    client.cluster().map(cluster::equals),
                    admin.cluster().map(cluster::equals));
            Results.show(
                    "membership",
                    admin.membership().members().size(),
                    admin.membership().coordinates());
            failover(FailoverAdmin.of(admin));
            http(server.httpAddress().orElseThrow().getPort());
        }
        Results.save(args[0]);
    }

    private static void values() {
        ConflictPolicy conflicts = ConflictPolicy.of(Map.of());
        Results.show("conflict defaults", conflicts.rule(), conflicts.maxSiblings(), conflicts.maxDriftMillis());
        Results.show(
                "merge policy",
                ConflictPolicy.of(Map.of("conflicts", "merge:max")).function());
        Results.fails("unknown option", () -> ConflictPolicy.of(Map.of("none", "1")));
        Results.show("multi-master", Consensus.RAFT.isMultiMaster(), Consensus.GOSSIP.isMultiMaster());
        AccessToken token = AccessToken.generate();
        AccessPolicy policy = AccessPolicy.builder()
                .token("app", AccessRole.WRITER, token.sha256())
                .certificate("node-*", AccessRole.NODE)
                .build();
        Results.show(
                "tokens",
                policy.ofToken(token.secret()).role(),
                policy.ofToken(AccessToken.generate().secret()).role());
        Results.show("certificates", Stream.of("CN=node-1", "CN=other").map(name -> policy.ofCertificate(
                        new X500Principal(name))
                .role()));
        Results.show(
                "roles",
                Stream.of("reader", "writer", "operator", "node")
                        .map(AccessRole::parse)
                        .map(AccessRole.WRITER::includes));
        Results.show("a token prints its secret", token.toString().contains(token.secret()));
    }

    private static void orderedWrites(ClusterAdmin admin, QuorateClient client, ShardId shard) {
        admin.changeSlot(shard, SlotCommand.of(SlotCommand.Operation.CREATE, "outcomes"));
        OrderedWriter writer = client.orderedWriter(shard);
        List<CompletableFuture<AppendOutcome>> appends = Stream.of("a", "nothing", "pop", "refuse")
                .map(Bytes::utf8)
                .map(writer::append)
                .toList();
        List<AppendOutcome.Committed> done = appends.stream()
                .map(append -> (AppendOutcome.Committed) append.join())
                .toList();
        Results.show(shard + " ordered writes", done.stream().map(each -> each.result()
                .value()));
        Lsn first = done.get(0).lsn();
        EntryOutcomes outcomes = admin.outcomes(shard, first, done.get(3).lsn());
        Results.show(shard + " outcomes", outcomes.isKnown(first), done.stream().map(each -> outcomes.withoutEffect()
                .contains(each.lsn())));
        Results.fails(shard + " outcomes of a paused slot", () -> admin.outcomes(shard, "audit", first, first));
    }

    private static void conflicts(ShardClient shard) {
        KvClient kv = KvClient.of(shard);
        MultiMasterClient masters = MultiMasterClient.of(shard);
        KvWritten written = kv.put(KEY, utf8("first"));
        Results.show(
                shard.id() + " put",
                written.lsn(),
                written.receipt().map(KvReceipt::replica),
                kv.after(written.token()).get(KEY).map(KvEntry::value));
        SessionToken context = item(masters, KEY).context();
        masters.put(KEY, utf8("left"), context);
        masters.put(KEY, utf8("right"), context);
        KvItem item = item(masters, KEY);
        Results.show(
                shard.id() + " concurrent puts",
                item.inConflict(),
                item.values().stream().map(KvItem.Version::value));
        Results.show(
                shard.id() + " conflicts",
                masters.conflicts(KvQuery.prefix(KEY)).items().stream().map(KvItem::key));
        masters.delete(KEY, item.context());
        Results.show(shard.id() + " deleted", kv.get(KEY));
        Results.fails(shard.id() + " compare", () -> kv.compareAndSet(KEY, Optional.empty(), Optional.of(KEY)));
    }

    private static void dataTypes(MultiMasterClient source, MultiMasterClient target) throws IOException {
        source.increment(utf8("counter"), 5);
        source.increment(utf8("counter"), -7);
        source.updateSet(utf8("set"), List.of(utf8("a"), utf8("b")), List.of());
        source.updateSet(utf8("set"), List.of(utf8("c")), List.of(utf8("a")));
        source.updateMap(utf8("map"), Map.of(utf8("a"), utf8("1"), utf8("b"), utf8("2")), List.of());
        source.updateMap(utf8("map"), Map.of(utf8("a"), utf8("3")), List.of(utf8("b")));
        ByteArrayOutputStream export = new ByteArrayOutputStream();
        Results.show(
                "export and load",
                source.export(export),
                target.load(new ByteArrayInputStream(export.toByteArray())).keys());
        for (MultiMasterClient each : List.of(source, target)) {
            Results.show(
                    "data types",
                    item(each, utf8("counter")).counter(),
                    item(each, utf8("set")).set(),
                    item(each, utf8("map")).map());
        }
    }

    private static KvItem item(MultiMasterClient client, Bytes key) {
        return client.read(key).item().orElseThrow();
    }

    private static void failover(FailoverAdmin failover) {
        for (FailoverPolicy policy : List.of(
                failover.policy(),
                failover.enable(Duration.ofMinutes(7)),
                failover.setPaused(true),
                failover.setSpare(N1, true),
                failover.disable())) {
            Results.show(
                    "failover policy",
                    policy.enabled(),
                    policy.paused(),
                    policy.replaceAfter(),
                    policy.maxFailed(),
                    policy.spares());
        }
    }

    private static void http(int port) throws IOException, InterruptedException {
        HttpClient client = HttpClient.newHttpClient();
        for (String path : List.of(
                "/health", "/metrics", "/api/v1/shards/paxos", "/api/v1/shards/none", "/api/v1/shards/lww/keys/none")) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                    .build();
            HttpResponse<Void> response = client.send(request, HttpResponse.BodyHandlers.discarding());
            Results.show(
                    "GET " + path, response.statusCode(), response.headers().firstValue("Content-Type"));
        }
    }
}
