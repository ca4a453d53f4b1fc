package io.quorate.cli.command.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.RawCall;
import io.quorate.cli.command.TrialCredentials;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.net.ConnectionProblem;
import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.ClientRequest;
import io.quorate.statemachine.client.wire.RequestCodec;
import io.quorate.statemachine.client.wire.ResponseCodec;
import io.quorate.statemachine.client.wire.ServerResponse;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.raft.GrpcWiring;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.ShipRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.InternalServer;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** Tries every gRPC method, admin operation and client request of a real node with every kind of caller. */
@Tag("integration")
class AccessMatrixTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** What the engines' transport answers if a call does not name its cluster. */
    private static final Status.Code OTHER_CLUSTER = Status.Code.PERMISSION_DENIED;

    private static final Bytes KEY = Bytes.utf8("key");
    private static final Bytes PUT = KvCommand.put(KEY, KEY).encode();

    private static final Map<String, AccessRole> SERVICES = table(Map.of(
            AccessRole.READER, "quorate.v1.Client quorate.v1.Admin",
            AccessRole.SHIPPER, "quorate.v1.Ship",
            AccessRole.OPERATOR, "quorate.v1.Chunks",
            AccessRole.NODE, """
            ratis.grpc.RaftServerProtocolService ratis.grpc.RaftClientProtocolService ratis.grpc.AdminProtocolService
            quorate.Peer quorate.Engine quorate.Control"""));

    private static final Map<String, AccessRole> OPERATIONS = table(Map.of(
            AccessRole.READER, """
            operations.list operations.show pending.count requests.list export.hold export.begin export.query export.renew export.end
            hello status members health query log.tail log.changes log.numbering log.outcomes nodes.list routes.list shards.list skips.list slots.list
            slots.use versions.survey failover.status failover.plan failover.history arbiter.status losses.list backup.schedule.get
            idempotency.lifetime""",
            AccessRole.LEASE, "arbiter.record.poll arbiter.record.create arbiter.record.claim arbiter.record.release",
            AccessRole.SHIPPER, "arbiter.standby.poll arbiter.standby.release arbiter.standby.guard",
            AccessRole.OPERATOR, """
            calls.list purge.state purge.begin purge.slots purge.check idempotency.setLifetime
            digest checkpoint versions.raise versions.defer slots.change objects.list objects.change archive.check archive.complete engine.check
            backup.begin backup.hold backup.fix backup.renew backup.read backup.chain restore.marks restore.mark lineage.list lineage.adopt lineage.separate
            backup.schedule.mark backup.schedule.check backup.schedule.set backup.schedule.remove restore.advance restore.discard restore.abandon
            backup.place.allows backup.place.mark backup.place.check backup.place.find backup.place.list backup.place.delete
            restore.omit scrub.post backup.schedule.confirm backup.schedule.lapse backup.schedule.keep
            outcomes.look outcomes.offer outcomes.replace outcomes.accept
            snapshot.begin snapshot.read snapshot.end entry.look entry.hold entry.settle skips.look skips.propose skips.conclude
            nodes.standing nodes.register nodes.place nodes.use nodes.remove node.dismiss node.space routes.change cluster.join cluster.seed cluster.claim
            shards.create shards.remove shards.members shards.touch shards.choose preload.begin preload.look preload.seal
            shard.open shard.lead shard.close shard.promote shard.demote shard.fork shard.held shard.banPromotion peer.put peer.remove leader.transfer
            handOver.plan handOver.swap handOver.state handOver.demote handOver.inherit handOver.keys handOver.trims pending.save
            roster.change roster.put roster.handOver roster.drop failover.policy failover.record failover.rebalance failover.space
            salvage.holds salvage.read salvage.discard salvage.report salvage.locate salvage.forget verify
            repair.refill repair.scrub repair.floor repair.readmit shards.vacate losses.record losses.clear notes.list
            operations.submit operations.join operations.abort operations.claim operations.report operations.heartbeat
            rejoin.plan rejoin.begin rejoin.end archive.ended archive.findEnded scrub.note salvage.copy nodes.formed nodes.markFormed
            recovery.inventory recovery.declare recovery.seal recovery.setAside recovery.begin recovery.adopt recovery.remove
            recovery.combine
            recovery.read recovery.finish arbiter.set arbiter.remove arbiter.takeOver
            access.checkOperator debug.runtime debug.daemon debug.logLevel test.server"""));

    @TempDir
    private static Path directory;

    private static final List<Holder> HOLDERS = new ArrayList<>();
    private static final CompletableFuture<Server> SERVER = new CompletableFuture<>();
    private static TrialCredentials credentials;
    private static LocalCluster nodes;
    private static QuorateNode node;
    private static Holder operator;
    private static Holder writer;

    /** A caller, with the name and the role that the node should give it. */
    private record Holder(String name, List<AccessRole> role, ManagedChannel channel, AdminClient admin) {
        boolean has(AccessRole needed) {
            int rank = (needed == AccessRole.LEASE || needed == AccessRole.SHIPPER ? AccessRole.OPERATOR : needed)
                    .ordinal();
            return role.stream().anyMatch(own -> own.ordinal() >= rank);
        }
    }

    /** Finds the node's gRPC server, which knows its services. */
    private static final class ServerProbe implements NodeModule {
        @Override
        public void start(ModuleContext context) {
            context.serve(AdminOperation.read("test.server", Empty.class, Empty.class, Access.OPERATOR), arguments -> {
                SERVER.complete(InternalServer.SERVER_CONTEXT_KEY.get());
                return arguments;
            });
        }

        @Override
        public void stop() {}
    }

    private static Map<String, AccessRole> table(Map<AccessRole, String> names) {
        Map<String, AccessRole> table = new TreeMap<>();
        names.forEach((role, list) -> Stream.of(list.split("\\s+")).forEach(name -> table.put(name, role)));
        return table;
    }

    private static Holder add(String name, TlsFiles tls, Optional<AccessToken> token, AccessRole... role) {
        Holder holder = new Holder(
                name,
                List.of(role),
                GrpcWiring.connect(nodes.address(1), Optional.of(tls), token),
                new AdminClient(Optional.of(tls), token));
        HOLDERS.add(holder);
        return holder;
    }

    @BeforeAll
    static void startNode() throws IOException {
        credentials = TrialCredentials.make(directory.resolve("tls"), "n1,unlisted");
        credentials.setPolicy(credentials.policy().replace(", 'unlisted'", ""));
        nodes = LocalCluster.daemons(directory, credentials.settings("n1"));
        node = nodes.start(1).node();
        NodeModules.attach(node, new ServerProbe());
        for (String command : List.of(
                "init",
                "shards create orders --replicas 1",
                "shards create carts --replicas 1 --consensus gossip",
                "slots create orders billing",
                "archive start orders " + directory.resolve("archive"))) {
            CommandRun.run(command + " --server " + nodes.address(1) + credentials.certificateOptions("operator"));
        }
        add("anonymous", credentials.noCertificate(), Optional.empty());
        add("CN=unlisted", credentials.certificate("unlisted"), Optional.empty());
        add("unknown token", credentials.certificate("n1"), Optional.of(credentials.token("unknown")));
        add("CN=reader", credentials.certificate("reader"), Optional.empty(), AccessRole.READER);
        writer = add("CN=writer", credentials.certificate("writer"), Optional.empty(), AccessRole.WRITER);
        operator = add("CN=operator", credentials.certificate("operator"), Optional.empty(), AccessRole.OPERATOR);
        add("CN=n1", credentials.certificate("n1"), Optional.empty(), AccessRole.NODE);
        for (AccessRole role : List.of(AccessRole.READER, AccessRole.WRITER, AccessRole.OPERATOR)) {
            add("token " + role, credentials.noCertificate(), Optional.of(credentials.token(role.toString())), role);
        }
    }

    @AfterAll
    static void stopNode() throws IOException {
        for (Holder holder : HOLDERS) {
            holder.channel().shutdownNow();
            holder.admin().close();
        }
        nodes.close();
    }

    @Test
    void everyMethodOfEveryServiceNeedsItsRole() {
        operator.admin().call(nodes.address(1), "test.server", DescriptorJson.object(), TIMEOUT);
        List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
        SERVER.join()
                .getServices()
                .forEach(
                        service -> methods.addAll(service.getServiceDescriptor().getMethods()));
        assertThat(methods.stream().map(MethodDescriptor::getServiceName)).hasSameElementsAs(SERVICES.keySet());
        for (MethodDescriptor<?, ?> method : methods) {
            AccessRole needed = SERVICES.get(method.getServiceName());
            for (Holder holder : HOLDERS) {
                Status status = new RawCall(holder.channel(), method.getFullMethodName()).finish();
                assertThat(ConnectionProblem.isRefusal(status))
                        .as("%s by %s: %s", method.getFullMethodName(), holder.name(), status)
                        .isEqualTo(!holder.has(needed));
                if (holder.has(needed)) {
                    assertThat(status.getCode())
                            .as("%s without a request", method.getFullMethodName())
                            .isIn(Status.Code.OK, Status.Code.INVALID_ARGUMENT, Status.Code.INTERNAL, OTHER_CLUSTER);
                } else {
                    assertThat(status.getDescription()).contains("needs the role " + needed, holder.name());
                }
            }
        }
    }

    @Test
    void everyAdminOperationNeedsItsRole() {
        assertThat(NodeModules.operations(node)).hasSameElementsAs(OPERATIONS.keySet());
        OPERATIONS.forEach((operation, needed) -> assertNeeds(needed, operation, about("orders")));
    }

    @Test
    void theMetadataShardAndSlotsHaveRulesOfTheirOwn() {
        for (String operation : List.of("query", "log.tail", "log.changes", "log.outcomes")) {
            assertNeeds(AccessRole.OPERATOR, operation, about("meta"));
        }
        assertNeeds(AccessRole.WRITER, "slots.change", slotChange("orders", "billing", "confirm"));
        assertNeeds(AccessRole.OPERATOR, "slots.change", slotChange("orders", "billing", "drop"));
        assertNeeds(AccessRole.OPERATOR, "slots.change", slotChange("orders", "archive", "confirm"));
        assertNeeds(AccessRole.OPERATOR, "slots.change", slotChange("meta", "billing", "confirm"));
    }

    private static ObjectNode slotChange(String shard, String slot, String operation) {
        return about(shard).put("slot", slot).put("operation", operation);
    }

    /** The arguments name another cluster, so a call that passes the role check has no effect. */
    private static ObjectNode about(String shard) {
        return DescriptorJson.object()
                .put("shard", shard)
                .put("cluster", UUID.randomUUID().toString());
    }

    private static void assertNeeds(AccessRole needed, String operation, ObjectNode arguments) {
        for (Holder holder : HOLDERS) {
            String answer = "answered";
            try {
                holder.admin().call(nodes.address(1), operation, arguments, TIMEOUT);
            } catch (AdminException e) {
                answer = e.error() + " " + e.getMessage();
            }
            AccessRole named = holder.role().isEmpty() ? AccessRole.READER : needed;
            assertThat(answer)
                    .as("%s %s by %s", operation, arguments, holder.name())
                    .matches(
                            holder.has(needed)
                                    ? "answered|WRONG_CLUSTER .*"
                                    : "PERMISSION_DENIED .*needs the role " + named + ", but " + holder.name()
                                            + " has .*");
        }
    }

    @Test
    void everyClientRequestNeedsItsRole() {
        Map<ClientRequest, AccessRole> requests = Map.of(
                new ClientRequest.Ping(1),
                AccessRole.READER,
                new ClientRequest.Locate(1, new ShardId("orders")),
                AccessRole.READER,
                query("orders"),
                AccessRole.READER,
                query("carts"),
                AccessRole.READER,
                query("meta"),
                AccessRole.OPERATOR,
                append("orders", EntryKind.USER),
                AccessRole.WRITER,
                append("carts", EntryKind.USER),
                AccessRole.WRITER,
                append("meta", EntryKind.USER),
                AccessRole.NODE);
        assertThat(ClientRequest.class.getPermittedSubclasses())
                .allMatch(kind -> kind == ClientRequest.Hello.class
                        || requests.keySet().stream().anyMatch(kind::isInstance));
        requests.forEach((request, needed) -> HOLDERS.forEach(holder -> assertThat(rejection(holder, request))
                .as("%s by %s", request, holder.name())
                .isEqualTo(holder.has(needed) ? Optional.empty() : Optional.of(RejectReason.PERMISSION_DENIED))));
    }

    @Test
    void aWriterCannotAppendControlEntries() {
        for (String shard : List.of("orders", "carts")) {
            Stream.of(EntryKind.values())
                    .filter(EntryKind::isInternal)
                    .forEach(kind -> assertThat(rejection(writer, append(shard, kind)))
                            .as("%s to %s", kind, shard)
                            .contains(RejectReason.INVALID));
        }
    }

    private static ClientRequest query(String shard) {
        return new ClientRequest.QueryGroup(
                1,
                new ShardId(shard),
                ReadConsistency.EVENTUAL,
                30_000,
                List.of(KvQuery.get(KEY).encode()),
                Optional.empty());
    }

    private static ClientRequest append(String shard, EntryKind kind) {
        return new ClientRequest.AppendGroup(
                1,
                new ShardId(shard),
                Optional.empty(),
                WriteConcern.MAJORITY,
                30_000,
                List.of(LogRecord.sessionless(kind, PUT)),
                false);
    }

    private static Optional<RejectReason> rejection(Holder holder, ClientRequest request) {
        RawCall call = new RawCall(holder.channel(), QuorateMethods.STREAM.getFullMethodName())
                .send(RequestCodec.encode(
                        List.of(new ClientRequest.Hello(ClientRequest.Hello.PROTOCOL, Optional.empty()), request)));
        if (ConnectionProblem.isRefusal(call.finish())) {
            assertThat(call.answers()).isEmpty();
            return Optional.of(RejectReason.PERMISSION_DENIED);
        }
        List<ServerResponse> responses = call.answers().stream()
                .flatMap(message -> ResponseCodec.decode(message.joined()).stream())
                .toList();
        assertThat(responses).hasSize(2);
        return responses.get(1) instanceof ServerResponse.RejectedRun run
                ? Optional.of(run.reason())
                : Optional.empty();
    }

    @Test
    void aNodesNameFromAnotherAuthorityFailsTheHandshake() throws IOException {
        TrialCredentials other = TrialCredentials.make(directory.resolve("other"), "n1");
        TlsFiles foreign = new TlsFiles(other.file("n1.crt"), other.file("n1.key"), credentials.file("ca.crt"), true);
        try (AdminClient admin = new AdminClient(Optional.of(foreign))) {
            assertThatThrownBy(() -> admin.call(nodes.address(1), "hello", DescriptorJson.object(), TIMEOUT))
                    .hasMessageContaining("does not answer 'hello'");
        }
    }

    @Test
    void aRevocationReachesOpenStreams() throws IOException {
        String policy = credentials.policy();
        AccessToken token = credentials.token("writer");
        ShipRequest shipped =
                new ShipRequest(new ShardId("absent"), 0, Lsn.ZERO, LogRecord.sessionless(EntryKind.SHIPPED, KEY));
        WireMessage message =
                WireMessage.of(List.of(shipped.head(), shipped.record().encoded()));
        RawCall shipping = new RawCall(operator.channel(), QuorateMethods.SHIP.getFullMethodName()).send(message);
        await().atMost(TIMEOUT).until(() -> shipping.answers().size() == 1);
        try (QuorateClient open = client(token);
                QuorateClient late = client(token)) {
            ShardId orders = new ShardId("orders");
            assertThat(open.shard(orders).appendAndWait(PUT)).isInstanceOf(Committed.class);
            Bytes refusedKey = Bytes.utf8("refused");
            reload(policy.replace(token.sha256(), "0".repeat(64)).replace("[operator]", "[]"));
            try {
                assertThat(shipping.send(message).finish().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
                assertThat(shipping.answers()).hasSize(1);
                for (QuorateClient client : List.of(open, late)) {
                    assertThat(client.shard(orders)
                                    .appendAndWait(
                                            KvCommand.put(refusedKey, KEY).encode()))
                            .isInstanceOfSatisfying(
                                    Rejected.class,
                                    rejected ->
                                            assertThat(rejected.reason()).isEqualTo(RejectReason.PERMISSION_DENIED));
                    assertThatThrownBy(() -> KvClient.of(client.shard(orders)).get(KEY))
                            .hasMessageContaining("unknown token has no role")
                            .hasMessageNotContaining("deadline");
                }
            } finally {
                reload(policy);
            }
            for (QuorateClient client : List.of(open, late)) {
                assertThat(client.shard(orders).appendAndWait(PUT)).isInstanceOf(Committed.class);
                assertThat(KvClient.of(client.shard(orders)).get(refusedKey)).isEmpty();
            }
        }
    }

    private static void reload(String text) throws IOException {
        Optional<AccessPolicy> before = node.access().policy();
        credentials.setPolicy(text);
        await().atMost(TIMEOUT).until(() -> !node.access().policy().equals(before));
    }

    private static QuorateClient client(AccessToken token) {
        return QuorateClient.create(ClientConfig.of(nodes.address(1))
                .withTls(credentials.noCertificate())
                .withToken(token)
                .withTimeout(TIMEOUT));
    }
}
