package io.quorate.tests.writes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.VersionSupport;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills the real room for large results through a client. */
@Tag("integration")
class ForgottenResultTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int RESULT_BYTES = 3 << 20;
    private static final int WRITES = 175;

    @TempDir
    Path directory;

    /** Counts its commands, and begins each large result with the count. */
    private static final class Verbose implements Application {
        @Override
        public String name() {
            return "verbose";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            long count =
                    state.get(Bytes.utf8("count")).map(row -> row.longAt(0)).orElse(0L) + 1;
            Bytes result =
                    Bytes.wrap(ByteBuffer.allocate(RESULT_BYTES).putLong(count).array());
            state.put(Bytes.utf8("count"), result.slice(0, Long.BYTES).compact());
            return ApplyResult.of(result);
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return view.get(query).orElseThrow();
        }
    }

    private static AppendOutcome write(ShardClient shard, int number) {
        return shard.idempotent(new IdempotencyKey("write-" + number)).appendAndWait(Bytes.EMPTY);
    }

    @Test
    void aRepeatWhoseResultWasDroppedIsUnknownAndChangesNothing() {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Verbose::new), UnaryOperator.identity())) {
            ShardDescriptor descriptor = cluster.found(1, "s1", "verbose");
            cluster.onLeader(
                    descriptor, leader -> leader.raiseVersions(new LogVersions(VersionSupport.OWNERSHIP, 1), PATIENCE));
            try (QuorateClient client = cluster.client(UnaryOperator.identity())) {
                ShardClient shard = client.shard(descriptor.shard());
                for (int i = 1; i <= WRITES; i++) {
                    assertThat(write(shard, i)).isInstanceOf(Committed.class);
                }

                assertThat(write(shard, 1)).isInstanceOfSatisfying(Indeterminate.class, unknown -> {
                    assertThat(unknown.forgotten()).isTrue();
                    assertThat(unknown.explanation()).endsWith("may apply it twice");
                });
                assertThat(((Committed) write(shard, 100)).result().value().longAt(0))
                        .isEqualTo(100);
                assertThat(shard.queryAndWait(Bytes.utf8("count")).value().longAt(0))
                        .isEqualTo(WRITES);
            }
        }
    }
}
