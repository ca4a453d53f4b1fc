package fixture;

import static fixture.LevelFourteenData.A;
import static fixture.LevelFourteenData.API;
import static fixture.LevelFourteenData.command;
import static fixture.LevelFourteenData.succeed;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import java.io.IOException;
import java.nio.file.Files;

/**
 * The part of {@link LevelFourteenData} with a purge. The checkpoint of the shard purged has the erased results of an idempotency key and of a
 * writer session, and the stand-in for a message's routing key.
 *
 * <p>A purge deletes the log with its own entries. So these are in an archive, after a state that still has the results, and a restore applies them.
 */
final class PurgeData {
    private final Checks checks;

    PurgeData(Checks checks) {
        this.checks = checks;
    }

    void fill() throws IOException {
        Files.writeString(ROOT.resolve("vault.yaml"), "routes: {vault: {ranges: [{shard: purged}]}}");
        run("shards create purged --application workshop --nodes n1" + A);
        run("topology apply @/vault.yaml --yes" + A);
        succeed(take("purged", 1));
        succeed(command("vault", "Send", "{'from':'ann','to':'bob','text':''}"));
        await("tables list vault" + A, answer -> answer.at("/messages/pending").asInt(-1) == 0);
        run("archive start purged @/archives/purged --flush 1s --keep forever" + A);
        await("archive list @/archives/purged", answer -> answer.findValuesAsString("kind").contains("state"));
        succeed(command("purged", "Put", "{'name':'a','cents':1}"));
        run("snapshot take purged --purge --discard-journals" + A);
        long end = succeed(take("purged", 2)).path("token").asLong();
        await("archive list @/archives/purged", answer -> answer.path("end").asLong() >= end);
        run("archive stop purged --yes" + A);
    }

    void record() {
        checks.section("The purged shard knows the command whose result is erased, and has the result of a later one");
        recordRepeats("purged");
        checks.section("Its messages continue after their routing keys were erased");
        checks.probe(command("vault", "Send", "{'from':'ann','to':'bob','text':''}"), "{'status':200}");
        checks.eventually("tables get vault inboxes bob" + A, "{'row':{'received':2}}");
        checks.once("tables lost vault" + A, "{'losses':[]}");

        checks.section("A restore applies the entries of the purge, and resets the capture");
        checks.once("restore archived --archive @/copies/purged --nodes n1 --independent" + A, "{}");
        recordRepeats("archived");
        checks.probe("consume " + API + "archived/outboxes/copy 2", "[{'value':{'kind':'INSERT','key':'a'}},{'value':{'kind':'RESET'}}]");
    }

    private void recordRepeats(String shard) {
        checks.eventually("tables get " + shard + " tickets desk 1" + A, "{'row':{'text':'text-1'}}");
        checks.probe(take(shard, 1), "{'status':504,'body':{'outcome':'indeterminate'}}");
        checks.probe(take(shard, 2), "{'status':200,'body':{'result':{'number':2,'text':'text-2'}}}");
    }

    private static String take(String shard, int number) {
        return command(shard, "Take", "{'name':'desk','number':" + number + ",'text':'text-" + number + "'}") + " Idempotency-Key=key-" + number;
    }
}
