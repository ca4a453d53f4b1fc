package io.quorate.failover.operations.kinds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failover.operations.SwitchoverOptions;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.protocol.Credential;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.AdminService;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.security.auth.x500.X500Principal;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The node's check of a caller, against a server that stands for the standby's cluster and has that cluster's policy. */
class SwitchoverAuthorizationTest {
    private static final ClusterId STANDBY = new ClusterId(UUID.randomUUID());
    private static final PeerId B1 = new PeerId(new NodeId("b1"), new Incarnation(1));
    private static final AccessToken SHARED = AccessToken.generate();
    private static final AccessToken ONLY_HERE = AccessToken.generate();
    private static final AccessToken ONLY_THERE = AccessToken.generate();
    private static final Caller ANONYMOUS = new Caller("anonymous", false, Optional.of(AccessRole.NODE));

    private static final AccessPolicy HERE = AccessPolicy.builder()
            .certificate("*", AccessRole.OPERATOR)
            .token("deploy", AccessRole.OPERATOR, SHARED.sha256())
            .token("admin", AccessRole.OPERATOR, ONLY_HERE.sha256())
            .build();
    private static final AccessPolicy THERE = AccessPolicy.builder()
            .certificate("a1", AccessRole.OPERATOR)
            .certificate("ann", AccessRole.OPERATOR)
            .certificate("bob", AccessRole.WRITER)
            .token("renamed", AccessRole.OPERATOR, SHARED.sha256())
            .token("admin", AccessRole.OPERATOR, ONLY_THERE.sha256())
            .build();

    private volatile Optional<AccessPolicy> policyThere = Optional.of(THERE);
    private volatile Caller asker = certificate("a1");
    private volatile boolean knowsTheCheck = true;
    private Server server;

    @BeforeEach
    void serve() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new AdminService((operation, json, principal) ->
                        CompletableFuture.completedFuture(AdminJson.encode(answer(operation, json)))))
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    private String address() {
        return "127.0.0.1:" + server.getPort();
    }

    private JsonNode answer(String operation, Bytes json) {
        if (operation.equals("status")) {
            return status();
        }
        if (!knowsTheCheck || !operation.equals(NodeOps.CHECK_OPERATOR.name())) {
            throw new AdminException(AdminError.UNKNOWN_OPERATION, operation);
        }
        AdminJson.read(Json.MAPPER.readTree(json.utf8()), Credential.class)
                .requireOperator(new AccessControl(B1.node(), policyThere), asker);
        return DescriptorJson.object();
    }

    private ObjectNode status() {
        ObjectNode metadata = AdminJson.<ObjectNode>write(new ShardDescriptor(
                STANDBY, ShardId.METADATA, Generation.FIRST, "kv", List.of(new Peer(B1, address(), Role.VOTER))));
        ObjectNode status = DescriptorJson.object()
                .put("cluster", STANDBY.toString())
                .put("node", "b1")
                .put("peer", B1.toString())
                .put("address", address());
        ObjectNode replica = status.putArray("shards")
                .addObject()
                .put("shard", "meta")
                .put("self", B1.toString())
                .put("leads", true)
                .put("leader", B1.toString())
                .put("generation", 1);
        replica.set("descriptor", metadata);
        replica.set("peers", metadata.path("peers"));
        return status;
    }

    private static Caller certificate(String name) {
        return HERE.ofCertificate(new X500Principal("CN=" + name));
    }

    private SwitchoverOptions authorize(Caller caller) {
        return authorize(caller, HERE);
    }

    private SwitchoverOptions authorize(Caller caller, AccessPolicy here) {
        Credential credential = Credential.of(caller, new AccessControl(new NodeId("a1"), Optional.of(here)));
        try (ClusterAdmin there = ClusterAdmin.of(address())) {
            return SwitchoverKind.authorize(
                    SwitchoverOptions.of(new ShardId("orders"), List.of(address())), credential, there);
        }
    }

    private static void assertRefused(Runnable authorization, String reason) {
        assertThatThrownBy(authorization::run)
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        AdminException.class, e -> assertThat(e.kind()).isEqualTo(AdminError.NEEDS_CALLER));
    }

    @Test
    void anOperatorOfBothClustersGetsOptionsThatNameTheClusterThatAnswered() {
        assertThat(authorize(certificate("ann")).standbyCluster()).contains(STANDBY);
        assertThat(authorize(HERE.ofToken(SHARED.secret())).standbyCluster()).contains(STANDBY);
    }

    @Test
    void theRoleOfTheNodesIsNotLentToOtherCallers() {
        assertRefused(() -> authorize(certificate("bob")), "CN=bob has the role writer");
        assertRefused(() -> authorize(certificate("cat")), "CN=cat has no role");
        assertRefused(() -> authorize(ANONYMOUS), "without a certificate");
    }

    @Test
    void aTokenCountsByItsSecretAndNotByItsName() {
        assertRefused(() -> authorize(HERE.ofToken(ONLY_HERE.secret())), "unknown token");

        AccessPolicy rotating = AccessPolicy.builder()
                .token("deploy", AccessRole.OPERATOR, SHARED.sha256())
                .token("deploy", AccessRole.OPERATOR, ONLY_HERE.sha256())
                .build();
        assertRefused(() -> authorize(rotating.ofToken(ONLY_HERE.secret()), rotating), "unknown token");
    }

    @Test
    void aClusterWithoutAPolicyAcceptsTheCallersThatItsPortWouldAdmit() {
        policyThere = Optional.empty();
        assertThat(authorize(certificate("cat")).standbyCluster()).contains(STANDBY);
        assertRefused(() -> authorize(HERE.ofToken(SHARED.secret())), "without a certificate");

        asker = ANONYMOUS;
        assertThat(authorize(ANONYMOUS).standbyCluster()).contains(STANDBY);
    }

    @Test
    void aClusterThatCannotTellLeavesTheSwitchoverToTheCaller() {
        knowsTheCheck = false;
        assertRefused(() -> authorize(certificate("ann")), "does not confirm that the caller is its operator");
    }
}
