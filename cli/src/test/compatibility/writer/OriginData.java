package fixture;

import static fixture.LevelFourteenData.A;
import static fixture.LevelFourteenData.API;
import static fixture.LevelFourteenData.command;
import static fixture.LevelFourteenData.succeed;
import static fixture.LevelFourteenData.trace;
import static fixture.LevelFourteenData.traced;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of {@link LevelFourteenData} with messages and timers, in the route post. The Raft shard front has a checkpoint and a log after it, and
 * the Paxos shard back has only a log.
 *
 * <ul>
 *   <li>Front has gone back over two epochs, so back has one loss with the messages of two origins.
 *   <li>Front has then sent messages to both shards in so many epochs that the sender and both receivers have folded old origins.
 *   <li>Front has a traced timer and a traced message pending in its checkpoint, and again in its log. The messages wait for the next version of back.
 *   <li>Both logs have a traced message that was delivered, and that of front has a traced timer that has fired.
 * </ul>
 */
final class OriginData {
    /** A sender keeps 64 origins apart. */
    private static final int EPOCHS = 66;

    /** The timers must be pending when the nodes are killed, and a test waits for the rest of this time. */
    private static final int TIMER_SECONDS = 8;

    private final Checks checks;
    private String leader = "n1";

    OriginData(Checks checks) {
        this.checks = checks;
    }

    void fillFirstVersion() throws IOException {
        Files.writeString(ROOT.resolve("post.yaml"), "routes: {post: {ranges: [{to: m, shard: front}, {from: m, shard: back}]}}");
        run("shards create front --application workshop --nodes n1,n2" + A);
        run("shards create back --application workshop --nodes n1 --consensus paxos" + A);
        run("topology apply @/post.yaml --yes" + A);
        takeFrontBack();
        for (int epoch = 1; epoch <= EPOCHS; epoch++) {
            beginEpoch();
            List.of("ann", "zoe").forEach(name -> succeed(send("Send", name, "")));
        }
        List.of("ann", "zoe").forEach(name -> awaitInbox(name, EPOCHS));
    }

    private void takeFrontBack() throws IOException {
        succeed(send("Send", "yan", ""));
        awaitInbox("yan", 1);
        run("backup create @/archives/backup" + A);
        for (int received = 2; received <= 3; received++) {
            beginEpoch();
            succeed(send("Send", "yan", ""));
            awaitInbox("yan", received);
        }
        run("shards remove front --yes" + A);
        run("backup restore @/archives/backup --only front" + A);
        await("tables lost post" + A, answer -> answer.path("messages").size() == 2);
        WriteData.delete(ROOT.resolve("archives/backup"));
    }

    private void beginEpoch() {
        leader = leader.equals("n1") ? "n2" : "n1";
        await("leader transfer front " + leader + A, answer -> true);
    }

    /** The nodes must be killed right after this. */
    void fillLastVersion() {
        LevelFourteenData.upgrade("front");
        List.of("bea", "wes").forEach(OriginData::deliverTraced);
        succeed(send("Post", "saved-letter", "letter") + traced("saved-letter"));
        remind("early-timer", TIMER_SECONDS);
        run("snapshot take front" + A);
        succeed(send("Post", "unsaved-letter", "letter") + traced("unsaved-letter"));
        remind("late-timer", TIMER_SECONDS);
        remind("fired-timer", 0);
        awaitInbox("fired-timer", 1);
        deliverTraced("cat");
        if (run(inbox("early-timer")).at("/row/received").asInt() != 0) {
            throw new IllegalStateException("the first timer has fired within " + TIMER_SECONDS + " s, before the nodes were killed");
        }
    }

    private static void deliverTraced(String name) {
        succeed(send("Send", name, "note") + traced(name));
        awaitInbox(name, 1);
    }

    private static void remind(String name, int seconds) {
        succeed(command("post", "Remind", "{'name':'" + name + "','seconds':" + seconds + "}") + traced(name));
    }

    void record() {
        checks.section("The messages of all epochs were applied once, two messages wait, and the undone ones of two origins are one loss");
        List.of("ann", "zoe").forEach(name -> expectInbox(name, EPOCHS));
        checks.eventually("tables list front" + A, "{'messages':{'pending':2,'refused':0}}");
        String undone = "{'command':'Note','fields':{'to':'yan'}}";
        String lost = "{'messages':[" + undone + "," + undone + "],'losses':[{'kind':'undone','count':2,'listed':2}]}";
        checks.once("tables lost post" + A, lost);

        checks.section("The pending messages and timers continue their traces, as the earlier ones have");
        checks.eventually("shards upgrade back" + A, "{}");
        List.of("saved-letter", "unsaved-letter", "early-timer", "late-timer").forEach(name -> expectInbox(name, 1));
        expectNotices("front", "bea", "cat", "early-timer", "fired-timer", "late-timer");
        expectNotices("back", "saved-letter", "unsaved-letter", "wes");

        checks.section("A new origin continues the series, and the counts of the route add up");
        for (String name : List.of("ann", "zoe")) {
            checks.probe(send("Send", name, ""), "{'status':200}");
            expectInbox(name, EPOCHS + 1);
        }
        checks.once("backup create @/archives/new" + A, "{}");
        checks.asAnswered("backup verify @/archives/new", "provenRoutes");
        checks.once("tables lost post" + A, lost);
    }

    private void expectNotices(String shard, String... keys) {
        checks.probe(
                "consume " + API + shard + "/outboxes/notices " + keys.length,
                Stream.of(keys).map(key -> "{'key':'" + key + "','traceparent':'" + trace(key) + "'}").collect(Collectors.joining(",", "[", "]")));
    }

    private void expectInbox(String name, int received) {
        checks.eventually(inbox(name), "{'row':{'received':" + received + "}}");
    }

    private static void awaitInbox(String name, int received) {
        await(inbox(name), answer -> answer.at("/row/received").asInt() == received);
    }

    private static String inbox(String name) {
        return "tables get post inboxes " + name + A;
    }

    private static String send(String request, String to, String text) {
        return command("post", request, "{'from':'ann','to':'" + to + "','text':'" + text + "'}");
    }
}
