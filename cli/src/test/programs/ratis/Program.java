import io.quorate.failover.FailoverAdmin;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.ClientThreads;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.QuorateStateMachine;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;

/** Tries each entry point that needs Ratis. The fifth argument is the address of a running node. A linkage error ends the program. */
public final class Program {
    public static void main(String[] args) throws Exception {
        Path data = Path.of(args[1]);
        open("client", () -> QuorateClient.of(args[4]));
        open("configured client", () -> QuorateClient.create(ClientConfig.of(args[4])));
        open("client threads", () -> ClientThreads.of(1));
        open("node", () -> QuorateNode.lan("n1", args[2], data, Jobs::new));
        open("built node", () -> QuorateNode.builder("n1", args[2], data).start());
        open("server", () -> QuorateServer.builder(QuorateNode.builder("n1", args[2], data))
                .http(args[3])
                .start());
        Results.show("data directory", Files.exists(data));
        try (ClusterAdmin admin = ClusterAdmin.of(args[4])) {
            admin.init(1);
            Results.show(
                    "admin",
                    admin.typed().status().size(),
                    FailoverAdmin.of(admin).policy().enabled());
        }
        ownServer(data, args[3]);
        Results.save(args[0]);
    }

    private static void open(String name, Callable<AutoCloseable> entryPoint) {
        try {
            entryPoint.call().close();
            Results.show(name, "opened");
        } catch (Exception e) {
            Results.show(name, e.getMessage());
        }
    }

    private static void ownServer(Path data, String address) throws Exception {
        RaftPeer peer = RaftPeer.newBuilder().setId("own").setAddress(address).build();
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), peer);
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(data.resolve("raft").toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(address.split(":")[1]));
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        Parameters parameters = new Parameters();
        var sync =
                QuorateStateMachine.prepare(properties, parameters, (id, failure) -> Results.show("failure", failure));
        try (RocksDbStateStoreFactory stores =
                        new RocksDbStateStoreFactory(new RocksDbMemory(8 << 20, 4 << 20, 1 << 20, 2));
                RaftServer server = RaftServer.newBuilder()
                        .setServerId(peer.getId())
                        .setGroup(group)
                        .setProperties(properties)
                        .setParameters(parameters)
                        .setStateMachineRegistry(
                                id -> new QuorateStateMachine(id, new Jobs(), stores, data.resolve("live"), sync))
                        .build();
                RaftClient client = RaftClient.newBuilder()
                        .setRaftGroup(group)
                        .setProperties(properties)
                        .build()) {
            server.start();
            Results.show(
                    "own server",
                    client.io()
                            .send(Message.valueOf("a"))
                            .getMessage()
                            .getContent()
                            .toStringUtf8()
                            .contains("a=v1"));
        }
    }
}
