package fixture;

import static fixture.WriteData.ROOT;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;

/**
 * The moves of replicas that release 0.9 left unfinished. Node n3 was wiped, n4 is being drained, n5 is the spare, and n6 is dead.
 *
 * <pre>
 * shard      begun by    from, to   the shard has
 * failed     failover    n6, n5     both, and the newcomer observes
 * drained    a drain     n4, n5     the same
 * refilled   a repair    n3, n3     a vacancy, and the new incarnation observes
 * observed   a caller    n4, n2     both, and the newcomer observes; Paxos
 * spread     a caller    n4, n2     both; gossip
 * vacated    a caller    n6, n3     a vacancy, and the newcomer observes
 * </pre>
 */
public final class UnfinishedMoves implements WriteData.Content {
    private static final String FIRST_NODE = address(1);
    private static final String A = " --server " + FIRST_NODE;
    private static final String[] SURVIVORS = {"n1", "n2", "n3", "n4", "n5"};
    private static final List<String> TURNSTILES = List.of("failed", "drained", "refilled");
    private static final List<String> KV = List.of("observed", "spread", "vacated");

    /** More than a newcomer may lack when it gets its vote. */
    private static final int ENTRIES = 150;

    private final WriteData writer;
    private final List<String> operations = new ArrayList<>();

    private UnfinishedMoves(WriteData writer) {
        this.writer = writer;
    }

    /** Takes the arguments of {@link WriteData}. */
    public static void main(String[] args) throws IOException {
        WriteData.write(args, UnfinishedMoves::new);
    }

    private static String address(int node) {
        return "127.0.0.1:" + (7430 + node);
    }

    @Override
    public void fill() throws IOException {
        createShards();
        Files.createFile(Path.of(Turnstile.CLOSED));
        writer.destroy("n6");
        writer.kill("n3");
        WriteData.delete(ROOT.resolve("n3"));
        writer.start("n3");
        await("repair --node n3 --dry-run" + A, answer -> answer.toString().contains("WIPED"));
        begin("repair --node n3");
        awaitObserver("refilled", "n3");

        interrupt("takes the place", "vacated", "n6", 3);
        interrupt("takes the place", "observed", "n4", 2);
        interrupt("completing", "spread", "n4", 2);

        run("failover spare on n5" + A);
        begin("nodes drain n4");
        awaitObserver("drained", "n5");

        run("failover maintenance on n3" + A); // Otherwise failover would finish the moves to n3.
        run("failover enable --replace-after 1s --max-failed 2 --balance off" + A);
        awaitObserver("failed", "n5");
        run("failover enable --replace-after 1h" + A);

        requireRoles("failed", "n1 VOTER, n2 VOTER, n5 OBSERVER, n6 VOTER");
        requireRoles("drained", "n1 VOTER, n4 VOTER, n5 OBSERVER");
        requireRoles("refilled", "n1 VOTER, n2 VOTER, n3 OBSERVER");
        requireRoles("observed", "n1 VOTER, n2 OBSERVER, n4 VOTER");
        requireRoles("spread", "n1 VOTER, n2 VOTER, n4 VOTER");
        requireRoles("vacated", "n1 VOTER, n2 VOTER, n3 OBSERVER");
        writer.killNodes();
        Files.delete(Path.of(Turnstile.CLOSED));
    }

    private void createShards() throws IOException {
        Files.createDirectory(ROOT.resolve("archives"));
        for (int node = 1; node <= 6; node++) {
            WriteData.configure("n" + node, 7430 + node, "");
            writer.start("n" + node);
        }
        await("init --voters 1" + A, answer -> true);
        for (int node = 2; node <= 6; node++) {
            await("nodes add " + address(node) + A, answer -> true);
        }
        run("shards create failed --application turnstile --nodes n1,n2,n6" + A);
        run("shards create drained --application turnstile --nodes n1,n4" + A);
        run("shards create refilled --application turnstile --nodes n1,n2,n3" + A);
        run("shards create observed --consensus paxos --nodes n1,n4" + A);
        run("shards create spread --consensus gossip --nodes n1,n4" + A);
        run("shards create vacated --nodes n1,n2,n6" + A);
        try (QuorateClient client = QuorateClient.of(FIRST_NODE)) {
            for (String name : TURNSTILES) {
                ShardClient shard = client.shard(new ShardId(name));
                for (int i = 0; i < ENTRIES; i++) {
                    shard.appendAndWait(Bytes.utf8("old"));
                }
            }
        }
        KV.forEach(shard -> run("kv put " + shard + " old 1 --concern all" + A));
        await("verify" + A, answer -> true);
    }

    private void begin(String command) {
        operations.add(run(command + " --detach --timeout 10m" + A).path("operation").asString());
    }

    /** Ends a replacement at a step without any cleanup, as the death of its caller would. */
    private static void interrupt(String step, String shard, String old, int newcomer) {
        try (ClusterAdmin caller = new ClusterAdmin(List.of(FIRST_NODE), Optional.empty(), Duration.ofMinutes(1), line -> {
            if (line.contains(step)) {
                throw new CancellationException(line);
            }
        })) {
            caller.replacePeer(new ShardId(shard), new NodeId(old), address(newcomer));
        } catch (CancellationException interrupted) {
            return;
        }
        throw new IllegalStateException("the move of " + shard + " has no step '" + step + "'");
    }

    private static Map<NodeId, Role> roles(String shard) {
        try (ClusterAdmin admin = ClusterAdmin.of(FIRST_NODE)) {
            return admin.members(new ShardId(shard)).roles();
        }
    }

    private static void awaitObserver(String shard, String node) {
        await("operations list" + A, answer -> roles(shard).get(new NodeId(node)) == Role.OBSERVER);
    }

    private static void requireRoles(String shard, String expected) {
        String found = roles(shard).entrySet().stream()
                .map(member -> member.getKey() + " " + member.getValue())
                .collect(Collectors.joining(", "));
        if (!found.equals(expected)) {
            throw new IllegalStateException(shard + " has " + found + ", not " + expected);
        }
    }

    @Override
    public void record() throws IOException {
        writer.start(SURVIVORS);
        writer.section("The repair and the drain finish by themselves");
        operations.forEach(id -> writer.require("operations show " + id + A, "{\"state\":\"done\"}"));

        writer.section("Each move ends on the node that it began with, although the drain prefers the spare");
        writer.require("topology show" + A, """
                {"shards":{"failed":{"voters":["n1","n2","n5"]},"drained":{"voters":["n1","n5"]},\
                "refilled":{"voters":["n1","n2","n3"]},"observed":{"voters":["n1","n2"]},\
                "spread":{"voters":["n1","n2"]},"vacated":{"voters":["n1","n2","n3"]}}}""");

        writer.section("Failover has nothing left to do, and no shard needs the dead node");
        writer.require("failover status" + A, "{\"actions\":[]}");
        writer.poll("nodes remove n6 --yes" + A, "-");
        writer.poll("status" + A, "-");

        writer.section("Every replica has the old writes, and takes new ones");
        TURNSTILES.forEach(shard -> writer.check("app append " + shard + " new" + A, "value"));
        for (String shard : KV) {
            writer.check("kv put " + shard + " new 2 --concern all" + A, "-");
            writer.check("kv scan " + shard + A, "key", "value");
        }
        writer.poll("verify" + A, "shard", "result");
    }
}
