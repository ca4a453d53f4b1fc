package fixture;

import static fixture.WriteData.A;
import static fixture.WriteData.PRIMARY;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import java.io.IOException;
import java.util.List;

/** The fixture's Paxos and gossip shards, and their checks. */
final class EngineData {
    private static final List<String> GOSSIP = List.of("lww", "siblings", "merged");
    private static final List<String> REPLICAS = List.of("n1", "n2", "n3");

    private final WriteData writer;
    private String token;
    private long firstCoded;

    EngineData(WriteData writer) {
        this.writer = writer;
    }

    /** Two gossip replicas take turns to run alone, so their writes are concurrent. This leaves the cluster stopped. */
    void createAndWriteConflicts(String servers) throws IOException {
        String at = " --server " + servers;
        run("shards create plain --consensus paxos" + at);
        run("shards create coded --consensus paxos --coding 2 --application tally" + at);
        firstCoded = run("slots create coded reader" + at).path("lsn").asLong() + 1;
        run("shards create lww --consensus gossip --conflicts lww" + at);
        run("shards create siblings --consensus gossip --conflicts siblings --max-siblings 7 --max-drift 2m" + at);
        run("shards create merged --consensus gossip --conflicts merge:letters" + at);
        GOSSIP.forEach(shard -> run("kv put " + shard + " deleted 1 --concern all" + at));
        writer.kill("n2", "n3");
        String first = " --server " + servers.split(",")[0];
        writeAlone("left", first);
        run("crdt counter siblings two-types" + first);
        writer.kill("n1");
        writer.start("n2");
        String second = " --server " + servers.split(",")[1];
        writeAlone("right", second);
        run("crdt set siblings two-types --add one" + second);
        writer.kill("n2");
    }

    private static void writeAlone(String side, String at) {
        for (String shard : GOSSIP) {
            await("kv get " + shard + " deleted" + at, answer -> true);
            run("kv put " + shard + " contested " + side + at);
        }
        writeCrdts(side, at);
    }

    private static void writeCrdts(String word, String at) {
        run("crdt counter siblings counter --by " + word.length() + at);
        run("crdt set siblings set --add " + word + at);
        run("crdt map siblings map --put " + word + "=1 --put last=" + word + at);
    }

    /** The first round of writes is in the checkpoints, the second only in the engines' logs. */
    void fill() {
        await("conflicts list siblings" + A, answer -> answer.toString().contains("two-types"));
        writeRound("first");
        run("peers remove plain n3" + A);
        run("peers add plain " + PRIMARY.split(",")[2] + A);
        run("peers remove lww n3" + A);
        run("peers add lww " + PRIMARY.split(",")[2] + A);
        List.of("plain", "coded", "lww", "siblings", "merged").forEach(shard -> run("snapshot take " + shard + A));
        await("leader transfer plain n2" + A, answer -> true);
        await("leader transfer plain n1" + A, answer -> true);
        run("kv delete plain first" + A);
        GOSSIP.forEach(shard -> run("kv delete " + shard + " deleted" + A));
        run("crdt counter siblings counter --by -2" + A);
        run("crdt map siblings map --drop first" + A);
        run("crdt set siblings set --drop first" + A);
        writeRound("second");
        token = run("kv put siblings last 1 --concern all" + A).path("token").asString("");
        run("kv export siblings --save @/siblings.export" + A);
    }

    private static void writeRound(String round) {
        run("kv put plain " + round + " 1" + A);
        run("kv put plain kept-" + round + " 2 --concern all" + A);
        run("app append coded --input @/large.txt" + A);
        run("app append coded " + round + A);
        writeCrdts(round, A);
        GOSSIP.forEach(shard -> run("kv put " + shard + " " + round + " 1 --concern all" + A));
    }

    void recordReads() {
        writer.section("Every Paxos replica has every key and every coded entry");
        for (String node : REPLICAS) {
            writer.poll("leader transfer plain " + node + A, "-");
            writer.check("kv scan plain" + A);
            writer.poll("leader transfer coded " + node + A, "-");
            writer.check("app query coded total" + A, "value");
            writer.digest("coded " + firstCoded + " " + PRIMARY);
        }
        writer.section("Every gossip replica has every value, sibling, counter, set and map");
        for (String address : PRIMARY.split(",")) {
            GOSSIP.forEach(shard -> writer.poll("kv scan " + shard + " --server " + address, "entries"));
        }
        writer.check("conflicts list siblings" + A, "entries", "conflicts");
        writer.check("kv get siblings last --token " + token + A, "key", "value");
    }

    void recordWrites() {
        writer.section("The export of a gossip shard loads");
        writer.check("shards create loaded --consensus gossip --conflicts siblings --nodes n1" + A, "-");
        writer.check("kv load loaded --input @/siblings.export" + A, "keys");
        writer.check("kv scan loaded" + A, "key", "value", "counter", "set", "map");
        writer.section("The Paxos and gossip replicas take new writes");
        writer.check("kv put plain new 1 --concern all" + A, "-");
        writer.check("kv get plain new" + A, "key", "value");
        writer.check("app append coded --input @/large.txt" + A, "value");
        writer.check("crdt counter siblings counter --by 100" + A, "-");
        writer.check("crdt set siblings set --drop right" + A, "-");
        for (String shard : GOSSIP) {
            writer.check("kv put " + shard + " contested settled --concern all" + A, "-");
            writer.poll("kv scan " + shard + " --server " + PRIMARY.split(",")[2], "key", "value", "counter", "set", "map");
        }
    }
}
