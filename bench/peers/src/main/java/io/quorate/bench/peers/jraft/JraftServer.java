package io.quorate.bench.peers.jraft;

import com.alipay.remoting.rpc.RpcServer;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One SOFAJRaft node on the loopback interface. It ends when its standard input ends. */
public final class JraftServer {
    private static final Logger log = LoggerFactory.getLogger(JraftServer.class);
    /** Quorate's checkpoint interval. With the default of an hour, a restarted node would replay its whole log. */
    private static final int SNAPSHOT_SECONDS = 60;

    private JraftServer() {}

    /**
     * Takes the directory, the node's index, all Raft ports, the client port, the state machine and the election timeout in ms. The ledger
     * also takes the bytes of a memtable.
     */
    public static void main(String[] args) throws IOException, RocksDBException {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> halt(failure));
        new Thread(JraftServer::haltWithParent, "parent-watch").start();
        Path directory = Files.createDirectories(Path.of(args[0]));
        List<PeerId> peers = Arrays.stream(args[2].split(","))
                .map(port -> new PeerId("127.0.0.1", Integer.parseInt(port)))
                .toList();
        BatchMachine machine = new BatchMachine(store(args, directory.resolve("state")));
        NodeOptions options = options(directory);
        options.setFsm(machine);
        options.setInitialConf(new Configuration(peers));
        options.setElectionTimeoutMs(Integer.parseInt(args[5]));
        Node node = start(peers.get(Integer.parseInt(args[1])), options);
        try (ServerSocket front = new ServerSocket(Integer.parseInt(args[3]), 0, InetAddress.getByName("127.0.0.1"))) {
            while (true) {
                new Thread(new FrontConnection(front.accept(), node, machine, peers), "front").start();
            }
        }
    }

    private static Optional<RocksStore> store(String[] args, Path directory) throws IOException, RocksDBException {
        return switch (args[4]) {
            case "rocksdb" -> Optional.of(new PutStore(directory));
            case "ledger" -> Optional.of(new LedgerStore(directory, new LedgerOptions(Long.parseLong(args[6]))));
            case "none" -> Optional.empty();
            default -> throw new IllegalArgumentException("unknown state machine " + args[4]);
        };
    }

    private static NodeOptions options(Path directory) {
        NodeOptions options = new NodeOptions();
        options.setLogUri(directory.resolve("log").toString());
        options.setRaftMetaUri(directory.resolve("meta").toString());
        options.setSnapshotUri(directory.resolve("snapshots").toString());
        options.setSnapshotIntervalSecs(SNAPSHOT_SECONDS);
        options.getRaftOptions().setSync(true);
        options.getRaftOptions().setSyncMeta(true);
        return options;
    }

    private static Node start(PeerId self, NodeOptions options) {
        RpcFactoryHelper.rpcFactory().ensurePipeline();
        // The factory's server would listen on every interface.
        BoltRpcServer server = new BoltRpcServer(new RpcServer(self.getIp(), self.getPort(), true));
        RaftRpcServerFactory.addRaftRequestProcessors(server);
        return new RaftGroupService("bench", self, options, server).start();
    }

    private static void haltWithParent() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
            Runtime.getRuntime().halt(1);
        } catch (IOException e) {
            halt(e);
        }
    }

    /** Ends the process, so that the benchmark does not go on with a broken replica. */
    static void halt(Throwable cause) {
        log.error("the server stops", cause);
        Runtime.getRuntime().halt(1);
    }
}
