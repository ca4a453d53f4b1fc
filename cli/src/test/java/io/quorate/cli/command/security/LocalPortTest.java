package io.quorate.cli.command.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.TrialCredentials;
import io.quorate.cli.process.FreePorts;
import io.quorate.failover.backup.Backups;
import io.quorate.failover.backup.RestoreOptions;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.AdminCall;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with TLS and roles moves its own state without the network. */
@Tag("integration")
class LocalPortTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ShardId SHARD = new ShardId("s");
    private static final LogOps.Snapshot UNKNOWN_COPY = new LogOps.Snapshot(1);

    private static final String ADDRESS = "127.0.0.1:" + FreePorts.pick(1).get(0);
    /** The admin operations that were called over the network. */
    private static final Set<String> RECEIVED = ConcurrentHashMap.newKeySet();

    private static final AtomicLong SHIPPED_BYTES = new AtomicLong();

    @TempDir
    private static Path directory;

    private static QuorateNode node;
    private static ModuleContext module;

    private ClusterAdmin admin;

    private static final class Observer implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String service = call.getMethodDescriptor().getServiceName();
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onMessage(Q message) {
                    if (QuorateMethods.ADMIN_SERVICE.equals(service)) {
                        RECEIVED.add(AdminCall.decode(((WireMessage) message).joined())
                                .operation());
                    } else if (QuorateMethods.SHIP_SERVICE.equals(service)) {
                        SHIPPED_BYTES.addAndGet(((WireMessage) message).length());
                    }
                    super.onMessage(message);
                }
            };
        }
    }

    private static final class AdminModule implements NodeModule {
        @Override
        public void start(ModuleContext context) {
            module = context;
        }

        @Override
        public void stop() {}
    }

    private static AccessPolicy policy(AccessRole own) {
        return AccessPolicy.builder().certificate("n1", own).build();
    }

    @BeforeAll
    static void start() throws Exception {
        NodeBuilder builder = QuorateNode.builder("n1", ADDRESS, directory.resolve("n1"))
                .bootstrap(List.of(ADDRESS))
                .initialShard(SHARD.value(), "kv")
                .tls(TrialCredentials.make(directory.resolve("tls"), "n1").certificate("n1"))
                .access(policy(AccessRole.NODE));
        NodeModules.intercept(builder, new Observer());
        node = builder.start();
        node.awaitFormed(TIMEOUT);
        NodeModules.attach(node, new AdminModule());
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    @BeforeEach
    void openAdmin() {
        RECEIVED.clear();
        admin = NodeModules.admin(module, TIMEOUT, line -> {});
    }

    @AfterEach
    void closeAdminAndRestoreTheRole() {
        admin.close();
        node.access().update(policy(AccessRole.NODE));
    }

    private static Bytes value(int row) {
        byte[] bytes = new byte[200_000];
        new Random(row).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    @Test
    void aNodeBacksUpAndRestoresItsOwnStateWithoutSendingIt() {
        KvClient before = KvClient.of(node.client().shard(SHARD));
        IntStream.range(0, 50).forEach(row -> before.put(Bytes.utf8("k" + row), value(row)));
        Backups backups = Backups.in(directory.resolve("backup"));

        backups.create(admin);
        admin.typed().removeShard(SHARD);
        backups.restore(admin, Optional.empty(), new RestoreOptions(List.of(SHARD), true, false, false));

        assertThat(RECEIVED).contains(BackupOps.BEGIN.name()).doesNotContain(BackupOps.READ.name());
        KvClient after = KvClient.of(node.client().shard(SHARD));
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> IntStream.range(0, 50)
                        .forEach(row -> assertThat(
                                        after.get(Bytes.utf8("k" + row)).map(KvEntry::value))
                                .contains(value(row))));
        assertThat(SHIPPED_BYTES).hasValueLessThan(value(0).length());
    }

    @Test
    void aLocalCallFailsWithTheErrorOfItsOperation() {
        assertThat(errorOfRead()).isEqualTo("FAILED");
        assertThat(RECEIVED).doesNotContain(BackupOps.READ.name());
    }

    @Test
    void aNodeThatHasLostItsRoleIsRefused() {
        node.access().update(policy(AccessRole.READER));

        assertThat(NodeModules.calls(admin).localPort(ADDRESS)).isEmpty();
        assertThat(errorOfRead()).isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void anotherAddressAnInterruptedCallerAndAClosedAdminHaveNoLocalPort() {
        ClusterCalls calls = NodeModules.calls(admin);
        assertThat(calls.localPort(ADDRESS)).isPresent();
        assertThat(calls.localPort("127.0.0.1:1")).isEmpty();

        Thread.currentThread().interrupt();
        try {
            assertThat(calls.localPort(ADDRESS)).isEmpty();
        } finally {
            Thread.interrupted();
        }

        admin.close();
        assertThat(calls.localPort(ADDRESS)).isEmpty();
    }

    private String errorOfRead() {
        return catchThrowableOfType(
                        AdminException.class,
                        () -> NodeModules.calls(admin).fetch(ADDRESS, BackupOps.READ, UNKNOWN_COPY))
                .error();
    }
}
