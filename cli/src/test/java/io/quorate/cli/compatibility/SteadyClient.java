package io.quorate.cli.compatibility;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.statemachine.logapp.LogCommand;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The load of {@link ReleaseUpgradeTest}, as a program that runs on the client library of either build. Each round appends
 * {@code NAME-ROUND} to the shard events, puts it as a key into three shards, reads it back, and prints it. The first failure ends
 * the program with an error, since the client has to retry through every restart; the end of its standard input ends it normally.
 */
final class SteadyClient {
    /** Without a pause after each round, the load would take the processors from the nodes that restart. */
    private static final long PAUSE_MILLIS = 30;

    private SteadyClient() {}

    /** Takes a name and the addresses of the nodes. */
    public static void main(String[] args) throws InterruptedException {
        CountDownLatch stop = new CountDownLatch(1);
        CompletableFuture.runAsync(SteadyClient::awaitEndOfInput).thenRun(stop::countDown);
        ClientConfig config = ClientConfig.of(args[1].split(",")).withTimeout(Duration.ofMinutes(2));
        try (QuorateClient client = QuorateClient.create(config)) {
            ShardClient events = client.shard(new ShardId("events"));
            KvClient orders = KvClient.of(client.shard(new ShardId("orders")));
            for (int round = 0; !stop.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS); round++) {
                Bytes text = Bytes.utf8(args[0] + "-" + round);
                AppendOutcome outcome =
                        events.appendAndWait(LogCommand.append(text).encode());
                orders.put(text, text);
                Optional<Bytes> read = orders.get(text).map(KvEntry::value);
                if (!(outcome instanceof AppendOutcome.Committed) || !read.equals(Optional.of(text))) {
                    throw new IllegalStateException(text.utf8() + ": append " + outcome + ", read " + read);
                }
                KvClient.of(client.shard(new ShardId("paxos"))).put(text, text);
                putUntilAcknowledged(KvClient.of(client.shard(new ShardId("gossip"))), text);
                System.out.println(text.utf8());
            }
        }
    }

    /** The client does not repeat a gossip write whose answer was lost, as it may be when a node stops. */
    private static void putUntilAcknowledged(KvClient gossip, Bytes text) {
        for (int attempt = 1; ; attempt++) {
            try {
                gossip.put(text, text);
                return;
            } catch (KvWriteException e) {
                if (!e.mayHaveHappened() || attempt == 5) {
                    throw e;
                }
            }
        }
    }

    private static void awaitEndOfInput() {
        try {
            System.in.readAllBytes();
        } catch (IOException parentIsGone) {
            // A broken pipe means the same as a closed one.
        }
    }
}
