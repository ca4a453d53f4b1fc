package io.quorate.bench.comparison.trial;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Finds the ends of a system's compaction cycles from its table files alone. A store owes about the same work at each such end, so the load
 * between two of them has paid for its own compactions.
 *
 * <p>A server has finished a cycle when both of these hold, and the system when all its servers have:
 *
 * <ol>
 *   <li>Of the tables that it had when the cycle began, it has deleted a third of the state's size. Merging only new tables is thus not enough.
 *   <li>Its compactions rest: in two polls in a row, no known table has grown or vanished. If they never rest, it is enough that they have
 *       rewritten the state four times, because the work left over is then a small part of the whole.
 * </ol>
 *
 * One thread polls, once a second while the servers run.
 */
final class CompactionCycles {
    private static final int OLD_TABLES_DIVISOR = 3;
    private static final int RESTING_POLLS = 2;
    private static final int REWRITES_WITHOUT_REST = 4;

    private final long stateBytes;
    private final List<Server> servers;
    private int cycles;
    private boolean atEnd;

    CompactionCycles(List<Path> stores, long stateBytes) {
        this.stateBytes = stateBytes;
        this.servers =
                stores.stream().map(store -> new Server(new StoreTables(store))).toList();
    }

    /**
     * What the polls have seen so far. Sizes are the means of the servers.
     *
     * @param atEnd whether a cycle ended with the last poll
     * @param rewrittenBytes the size of the deleted tables, which were the input of compactions
     */
    record Progress(int cycles, boolean atEnd, long rewrittenBytes, long tableBytes) {}

    /** Lists the tables, and returns whether a cycle has just ended. */
    boolean poll() {
        servers.forEach(Server::poll);
        atEnd = servers.stream().allMatch(server -> server.finished);
        if (atEnd) {
            cycles++;
            beginCycle();
        }
        return atEnd;
    }

    /** Begins a cycle with the tables of the last poll, so that earlier compactions do not count towards it. */
    void beginCycle() {
        servers.forEach(Server::beginCycle);
    }

    Progress progress() {
        long rewritten =
                servers.stream().mapToLong(server -> server.deletedBytes).sum();
        long tables = servers.stream()
                .flatMap(server -> server.known.values().stream())
                .mapToLong(Long::longValue)
                .sum();
        return new Progress(cycles, atEnd, rewritten / servers.size(), tables / servers.size());
    }

    /** The tables of one server. */
    private final class Server {
        private final StoreTables tables;
        private Map<Path, Long> known;
        private Map<Path, Long> old;
        private long deletedBytes;
        private long deletedBytesBeforeCycle;
        private int restingPolls;
        private boolean finished;

        Server(StoreTables tables) {
            this.tables = tables;
            this.known = tables.sizes();
            this.old = known;
        }

        void beginCycle() {
            old = known;
            deletedBytesBeforeCycle = deletedBytes;
            finished = false;
        }

        void poll() {
            Map<Path, Long> now = tables.sizes();
            // A new table alone may be a flush. The output of a compaction goes on growing, or its input vanishes.
            restingPolls = now.entrySet().containsAll(known.entrySet()) ? restingPolls + 1 : 0;
            deletedBytes += missingBytes(known, now);
            known = now;
            boolean rests = restingPolls >= RESTING_POLLS;
            boolean neverRests = deletedBytes - deletedBytesBeforeCycle >= REWRITES_WITHOUT_REST * stateBytes;
            finished |= missingBytes(old, now) >= stateBytes / OLD_TABLES_DIVISOR && (rests || neverRests);
        }

        private static long missingBytes(Map<Path, Long> before, Map<Path, Long> now) {
            return before.entrySet().stream()
                    .filter(table -> !now.containsKey(table.getKey()))
                    .mapToLong(Map.Entry::getValue)
                    .sum();
        }
    }
}
