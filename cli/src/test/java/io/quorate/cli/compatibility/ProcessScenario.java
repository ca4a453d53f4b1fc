package io.quorate.cli.compatibility;

import io.quorate.cli.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;

/** Takes the snapshot of the answers of commands that need processes: the benchmarks, the demonstrations and a node. */
final class ProcessScenario {
    private static final String SMALL = " --dir @ --heap 256m --jvm-arg=-XX:TieredStopAtLevel=1";
    private static final String BRIEF = " --clients 2 --duration 1s --warmup-min 0s --warmup-max 1s" + SMALL;

    private ProcessScenario() {}

    static Snapshot take(Path directory) throws IOException {
        Snapshot snapshot = new Snapshot();
        Recorder cli = new Recorder(snapshot, directory);
        Files.write(directory.resolve("input"), Collections.nCopies(2000, "a line of the input"));
        cli.run("bench wal --rounds 1 --duration 100ms --log-mib 1 --dir @");
        cli.run("bench append" + BRIEF);
        cli.run("bench read" + BRIEF);
        cli.run("bench failover --disturbance kill --preset many-shards --rounds 1 --warmup 0s --calm 0s" + SMALL);
        cli.run("bench ship --entries 200 --rounds 1 --duration 1s" + SMALL);
        cli.run("bench raid --redundancy raid1:3 --file-mib 1 --rounds 1 --warmup 0s --duration 1s" + SMALL);
        cli.run(
                "bench tier --redundancy raid5:2+1 --segments 1 --rounds 1 --warmup 1s --warmup-rounds 1 --value-bytes 65536"
                        + SMALL);
        cli.run("demo --input @/input --directory @/demo --timeout 10m");
        cli.run("demo raid --input @/input --directory @/demo-raid --timeout 10m");
        cli.run("bench append --consensus raft,paxos" + BRIEF);
        cli.run(
                "bench compare --systems paxos --state-machines rocksdb --cold 1s --duration 1s --transfers 1 --kills 1 --kill-interval 1s"
                        + SMALL);
        cli.run("bench ycsb --systems paxos --workloads a --keys 100 --warmup 0s --duration 1s" + SMALL);
        cli.run("bench growth --consensus paxos --keys 100 --warmup 0s --duration 1s" + SMALL);
        cli.run("bench idle --consensus paxos --shards 1 --settle 0s --duration 1s" + SMALL);
        cli.run("bench gossip --entries 1000 --duration 1s" + SMALL);
        cli.run("demo --consensus gossip --directory @/demo-gossip --timeout 10m");
        cli.run("demo failover --directory @/demo-failover --timeout 10m");
        addRunningNode(snapshot, directory);
        addRunning(snapshot, "dev", "--directory @/dev", directory);
        return snapshot;
    }

    private static void addRunningNode(Snapshot snapshot, Path directory) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.pick(1).get(0);
        Files.writeString(directory.resolve("n1.yaml"), "{node: n1, listen: '" + listen + "', dataDirectory: n1}");
        addRunning(snapshot, "node", "--config @/n1.yaml --end-with-parent", directory);
    }

    /** Adds the answer of a command that keeps running after it has printed one. */
    private static void addRunning(Snapshot snapshot, String command, String options, Path directory)
            throws IOException {
        Path out = directory.resolve(command + ".out");
        String[] arguments = CommandReply.arguments(command + " " + options, directory);
        Process process = Build.current().start(out, directory.resolve(command + ".log"), Build.MAIN, arguments);
        try {
            Recorder.eventually().until(() -> Files.readString(out).endsWith("\n"));
            snapshot.addJson("quorate " + command, CommandReply.parse(Files.readString(out)));
        } finally {
            process.destroy();
            process.onExit().join();
        }
    }
}
