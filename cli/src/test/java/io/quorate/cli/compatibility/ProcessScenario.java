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
        addRunningNode(snapshot, directory);
        return snapshot;
    }

    private static void addRunningNode(Snapshot snapshot, Path directory) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.pick(1).get(0);
        Files.writeString(directory.resolve("n1.yaml"), "{node: n1, listen: '" + listen + "', dataDirectory: n1}");
        Path out = directory.resolve("n1.out");
        String[] arguments = CommandReply.arguments("node --config @/n1.yaml --end-with-parent", directory);
        Process node = Build.current().start(out, directory.resolve("n1.log"), Build.MAIN, arguments);
        try {
            Recorder.eventually().until(() -> Files.readString(out).endsWith("\n"));
            snapshot.addJson("quorate node", CommandReply.parse(Files.readString(out)));
        } finally {
            node.destroyForcibly().onExit().join();
        }
    }
}
