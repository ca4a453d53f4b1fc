package fixture;

import static fixture.ReleaseNineData.A;
import static fixture.ReleaseNineData.FIRST_NODE;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.wire.Counts.Channel;
import io.quorate.tables.wire.Counts.OriginMarks;
import io.quorate.tables.wire.Counts.Peer;
import io.quorate.tables.wire.Messages.Rewind;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * The part of {@link ReleaseNineData} with journals and an unfinished rewind, in the route post over two shards of {@link Parcels}.
 *
 * <p>The shard sender has the first step of a rewind in its checkpoint and the second in its log, and the remaining parcels only in its journal
 * of sent messages. Its journal of applied messages has a reply. The shard receiver exists only in a backup from before all that.
 *
 * <p>A courier takes the steps of a rewind without a pause. So this class removes the receiver, and appends the commands that a courier would.
 */
final class RewindData {
    private static final int LAST_PARCEL = 60;

    /** A step of a rewind reads 2 MiB of the journal, so the parcels need three. */
    private static final int PARCEL_BYTES = 90_000;

    private final WriteData writer;
    private long loggedStepLsn;

    RewindData(WriteData writer) {
        this.writer = writer;
    }

    void fill() throws IOException {
        Files.writeString(ROOT.resolve("post.yaml"), "routes: {post: {ranges: [{to: m, shard: sender}, {from: m, shard: receiver}]}}");
        run("shards create sender --application parcels --nodes n1 --consensus paxos" + A);
        run("shards create receiver --application parcels --nodes n1" + A);
        run("topology apply @/post.yaml --yes" + A);
        try (QuorateClient client = QuorateClient.of(FIRST_NODE)) {
            deliver("ann", "zoe", 1, 1, PARCEL_BYTES);
            run("backup create @/archives/backup" + A);
            MessageLedger inBackup = ledgerOf(client.shard(new ShardId("receiver")));
            deliver("ann", "zoe", 2, LAST_PARCEL, PARCEL_BYTES);
            deliver("zoe", "ann", 1, 1, 3);
            run("shards remove receiver --yes" + A);

            ShardClient sender = client.shard(new ShardId("sender"));
            long nextRow = rowAfter(rewind(sender, inBackup, 0));
            run("slots create sender proof" + A);
            run("snapshot take sender" + A);
            AppendOutcome.Committed logged = rewind(sender, inBackup, nextRow);
            rowAfter(logged);
            loggedStepLsn = logged.lsn().value();
        }
    }

    private static void deliver(String from, String to, int first, int last, int bytes) {
        run(send(from, to, first, last, bytes));
        await(look(to), answer -> answer.at("/result/received").asInt() == last);
        await("tables list post" + A, answer -> answer.at("/messages/pending").asInt(-1) == 0);
    }

    private static MessageLedger ledgerOf(ShardClient shard) {
        return MessageLedger.decode(shard.queryAndWait(MessageLedger.query()).value());
    }

    private static AppendOutcome.Committed rewind(ShardClient sender, MessageLedger receiver, long fromRow) {
        Channel channel = ledgerOf(sender).channels().getFirst();
        List<OriginMarks> marks = receiver.marks();
        Peer peer = new Peer(receiver.log().orElseThrow(), "receiver", 0);
        return (AppendOutcome.Committed) sender.appendAndWait(new Rewind(peer, channel.keys(), marks, "sender", fromRow).encode());
    }

    private static long rowAfter(AppendOutcome.Committed step) {
        if (step.result().value().isEmpty()) {
            throw new IllegalStateException("the rewind has finished at lsn " + step.lsn());
        }
        return new TupleReader(step.result().value()).integer();
    }

    void record() {
        writer.section("The rewind has a step in the log, and has returned only some of the " + (LAST_PARCEL - 1) + " parcels to the queue");
        int pending = await("tables list sender" + A, answer -> true).at("/messages/pending").asInt();
        if (pending < 1 || pending >= LAST_PARCEL - 1) {
            throw new IllegalStateException("the rewind has returned " + pending + " parcels");
        }
        writer.poll("tables list sender" + A, "pending");
        writer.checkProbe("entry sender Rewind " + loggedStepLsn + " " + FIRST_NODE);

        writer.section("The restored receiver gets each parcel once and in order, from the queue and from the journal of sent messages");
        writer.check("backup restore @/archives/backup --only receiver" + A, "-");
        expectBox("zoe", LAST_PARCEL, LAST_PARCEL * PARCEL_BYTES);
        writer.section("Its undone reply is listed from the journal of applied messages");
        writer.require("tables lost post" + A,
                "{\"messages\":[{\"command\":\"Parcel\",\"fields\":{\"to\":\"ann\",\"number\":1,\"content\":\"xxx\"}}],"
                        + "\"losses\":[{\"kind\":\"undone\",\"count\":1,\"listed\":1}]}");
        writer.section("New parcels travel both ways");
        writer.check(send("ann", "zoe", LAST_PARCEL + 1, LAST_PARCEL + 1, 1), "result");
        writer.check(send("zoe", "ann", 2, 2, 1), "result");
        expectBox("zoe", LAST_PARCEL + 1, LAST_PARCEL * PARCEL_BYTES + 1);
        expectBox("ann", 2, 4);
        writer.require("tables list post" + A, "{\"messages\":{\"pending\":0,\"refused\":0}}");
    }

    private void expectBox(String name, int received, int bytes) {
        writer.require(look(name), "{\"result\":{\"received\":" + received + ",\"bytes\":" + bytes + ",\"inOrder\":true}}");
    }

    private static String send(String from, String to, int first, int last, int bytes) {
        return "tables call post Send {\"from\":\"%s\",\"to\":\"%s\",\"first\":%s,\"last\":%s,\"bytes\":%s}".formatted(from, to, first, last, bytes) + A;
    }

    private static String look(String name) {
        return "tables call post Look {\"name\":\"" + name + "\"}" + A;
    }
}
