package io.quorate.statemachine.node.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.route.RouteCache;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.TableApplication;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requests of a courier can outlast its shard. */
@Tag("integration")
class LateConfirmationTest {
    sealed interface Call<R> extends Request<R> {}

    record Touch(String key) implements Call<Boolean> {}

    private static final ShardId SENDER = new ShardId("sender");
    private static final Schema SCHEMA = Schema.builder("touches", Call.class)
            .command(Touch.class, (it, state) -> true)
            .build();

    @Test
    void aRestoredShardGetsNoCommandFromItsFormerCourier(@TempDir Path directory) throws IOException {
        Bytes command = SCHEMA.encode(new Touch("a"));
        try (LocalCluster nodes = LocalCluster.daemons(directory, node -> new TableApplication(SCHEMA))
                        .init(1);
                QuorateClient client = nodes.client()) {
            nodes.run("shards create sender --application touches");
            nodes.run("backup create " + directory.resolve("backups"));
            HostedCourier former = courier(nodes, client);
            assertThat(former.append(SENDER, command).join()).isInstanceOf(Committed.class);

            nodes.run("shards remove sender --yes");
            nodes.run("backup restore " + directory.resolve("backups") + " --only sender");

            assertThat(courier(nodes, client).append(SENDER, command).join()).isInstanceOf(Committed.class);
            assertThat(former.append(SENDER, command).join()).isNotInstanceOf(Committed.class);
        }
    }

    /** It takes no steps, so it needs no facts about its peers. */
    private static HostedCourier courier(LocalCluster nodes, QuorateClient client) {
        return new HostedCourier(
                nodes.replica("n1", SENDER.value()).orElseThrow(),
                new TableApplication(SCHEMA),
                () -> client,
                new RouteCache(List::of, ClientWorkers.of(client).child(), "routes", Runnable::run, System::nanoTime),
                null,
                () -> {});
    }
}
