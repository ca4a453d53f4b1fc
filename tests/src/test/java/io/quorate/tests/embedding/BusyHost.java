package io.quorate.tests.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.ParentWatch;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** The program of {@link BusyHostTest}. It embeds a node, and has a cache of its own that grows to two fifths of its heap and then churns. */
final class BusyHost {
    static final String BUSY = "the cache is loading";
    static final String ANSWERED = "the scans were answered";

    private static final int ROWS = 10_000;
    private static final int PASSES = 15;
    private static final int CACHED_BYTES = 4080;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final byte[][] cache = new byte[(int) (Runtime.getRuntime().maxMemory() * 0.4 / CACHED_BYTES)][];
    private final ShardClient shard;
    private volatile long cached;

    private BusyHost(ShardClient shard) {
        this.shard = shard;
    }

    /** The requests "count" and "recount" keep nothing. The queries "list" and "join" keep ten times as much as "count" reads. */
    private static final class Rows implements Application {
        @Override
        public String name() {
            return "rows";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            if (!entry.payload().utf8().equals("fill")) {
                return ApplyResult.of(query(entry.payload(), state));
            }
            for (int row = 0; row < ROWS; row++) {
                state.put(Bytes.utf8("row/" + row), Bytes.utf8("v".repeat(1000)));
            }
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView state) {
            List<String> list = new ArrayList<>();
            StringBuilder joined = new StringBuilder();
            long rows = switch (query.utf8()) {
                case "list" -> scan(state, 10 * PASSES, value -> list.add(value.utf8()));
                case "join" -> scan(state, 10 * PASSES, value -> joined.append(value.utf8()));
                case "recount" -> scan(state, 4 * PASSES, value -> {});
                default -> scan(state, PASSES, value -> {});
            };
            return Bytes.utf8(rows + " rows, " + (list.size() + joined.length()) + " kept");
        }

        private static long scan(StateView state, int passes, Consumer<Bytes> visitor) {
            long[] rows = {0};
            for (int pass = 0; pass < passes; pass++) {
                state.scanPrefix(Bytes.utf8("row/"), (key, value) -> {
                    visitor.accept(value);
                    return ++rows[0] > 0;
                });
            }
            return rows[0];
        }
    }

    public static void main(String[] args) throws IOException {
        ParentWatch.haltWhenParentGone();
        String address = "127.0.0.1:" + FreePorts.pick(1).get(0);
        try (QuorateNode node = QuorateNode.builder("n1", address, Path.of(args[0]))
                .bootstrap(List.of(address))
                .application(Rows::new)
                .initialShard("rows", "rows")
                .start()) {
            node.awaitFormed(TIMEOUT);
            new BusyHost(node.client().shard(new ShardId("rows"))).run();
        }
    }

    private void run() {
        append("fill");
        countBesideAHoarder();
        Thread churn = new Thread(this::churn, "cache");
        churn.setDaemon(true);
        churn.start();
        System.out.println(BUSY);
        do {
            count();
        } while (cached < 3L * cache.length);
        System.out.println(ANSWERED);

        for (String hoarder : List.of("join", "list")) {
            assertThatExceptionOfType(ReadUnavailableException.class)
                    .isThrownBy(() -> query(hoarder))
                    .matches(refusal -> refusal.reason() == RejectReason.TOO_LARGE);
        }
        count();
    }

    private void countBesideAHoarder() {
        CompletableFuture<?> hoarder = shard.query(Bytes.utf8("list"), ReadPreference.PRIMARY, TIMEOUT);
        assertThat(query("recount")).isEqualTo(4 * PASSES * ROWS + " rows, 0 kept");
        assertThat(hoarder).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("in pages");
    }

    private void count() {
        String expected = PASSES * ROWS + " rows, 0 kept";
        assertThat(query("count")).isEqualTo(expected);
        assertThat(append("count")).isEqualTo(expected);
    }

    private String query(String query) {
        return shard.queryAndWait(Bytes.utf8(query), ReadPreference.PRIMARY, TIMEOUT)
                .value()
                .utf8();
    }

    private String append(String command) {
        AppendOutcome outcome = shard.appendAndWait(Bytes.utf8(command), WriteConcern.MAJORITY, TIMEOUT);
        assertThat(outcome).isInstanceOf(AppendOutcome.Committed.class);
        return ((AppendOutcome.Committed) outcome).result().value().utf8();
    }

    /** Fills the cache, and then replaces random entries, at up to 100 MB a second. */
    private void churn() {
        SplittableRandom random = new SplittableRandom(1);
        for (long count = 0; ; count++) {
            cache[count < cache.length ? (int) count : random.nextInt(cache.length)] = new byte[CACHED_BYTES];
            if (count % 256 == 0) {
                cached = count;
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
        }
    }
}
