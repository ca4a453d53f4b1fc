package io.quorate.server.api;

import io.quorate.server.http.AnswerBudget.Hold;
import io.quorate.server.http.HttpProblem;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.watch.QueryWatch;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Follows one query for streams that have had equal results. Each read runs under the name and the budget of one member, the reader.
 *
 * <ul>
 *   <li>A result goes to another caller than the reader's only if that run has not looked at its caller. Otherwise the other callers leave, and
 *       read for themselves. A failure goes only to the reader, and the others leave likewise.
 *   <li>A stream gets only the results of reads that began after it joined. It begins in a group of its own, and changes groups only between its
 *       results. So its first result is linearizable, and no later one is older.
 *   <li>After each read, a group merges into the listed one with the same {@link WatchGroups.Key}.
 * </ul>
 *
 * <p>Guarded by the lock of {@link WatchGroups}, which the package-private methods need.
 */
final class WatchGroup {
    /** Any result may grow to a full page with one write. */
    private static final long MIN_RESERVATION_BYTES = 1 << 20;

    /** A result is in memory as a tuple, as JSON and as an event. */
    private static final int COPIES = 3;

    private static final long FIRST_WAIT_SECONDS = 10;

    /** A group sends at most 20,000 events a second, so that the watchers of a busy query leave the processors to its writers. */
    private static final long NANOS_PER_EVENT = 50_000;

    /** A read that has begun and is not published yet. */
    private record Read(long number, Hold room, CompletableFuture<WatchReading> reading) {}

    private final WatchGroups groups;

    /** Its results are the numbers of the reads, so it reports each read, and keeps no event. */
    private final QueryWatch<Long> changes = new QueryWatch<>(this::read);

    /** For each member, the number of the last read that began before it joined. */
    private final Map<WatchStream, Long> members = new LinkedHashMap<>();

    private Optional<WatchGroups.Key> key = Optional.empty();
    private Optional<Read> running = Optional.empty();
    private Optional<WatchedResult> latest = Optional.empty();

    /** The member under whose name the last read and its wait run. It may have left. */
    private WatchStream reader;

    private long reads;
    private long nextReadNanos = System.nanoTime();

    /** True from the request for a change until its result is published. */
    private boolean asking;

    private boolean closed;

    private WatchGroup(WatchGroups groups, WatchStream first) {
        this.groups = groups;
        this.reader = first;
    }

    /** Puts streams of one query into a new group, which reads for them. */
    static void form(WatchGroups groups, List<WatchStream> streams) {
        WatchGroup group = new WatchGroup(groups, streams.getFirst());
        streams.forEach(group::add);
        group.askIfWanted();
    }

    private void add(WatchStream stream) {
        members.put(stream, reads);
        stream.joined(this);
    }

    void remove(WatchStream stream) {
        members.remove(stream);
        if (members.isEmpty()) {
            close();
        }
    }

    /** While all members are still sending, a further result would only be replaced. */
    private void askIfWanted() {
        if (members.keySet().stream().anyMatch(WatchStream::isIdle)) {
            ask();
        }
    }

    /** Waits for the next change, unless the group already does. */
    void ask() {
        if (!asking && !closed) {
            asking = true;
            WatchGroups.after(nextReadNanos - System.nanoTime())
                    .thenComposeAsync(_ -> changes.next(), groups.senders())
                    .thenRunAsync(this::publish, groups.senders())
                    .exceptionally(this::fail);
        }
    }

    private CompletableFuture<Long> read(UnaryOperator<ShardClient> watched) {
        synchronized (groups) {
            if (closed) {
                throw new CancellationException();
            }
            // A caller that has filled its share of the budget must not make the others wait.
            reader = latest.flatMap(last -> members.keySet().stream()
                            .min(Comparator.comparingLong(member -> last.bytesHeldBy(member.account()))))
                    .orElseGet(() -> members.keySet().iterator().next());
            WatchStream chosen = reader;
            Hold room = chosen.call().reserve(Math.max(MIN_RESERVATION_BYTES, COPIES * chosen.lastBytes()));
            CompletableFuture<WatchReading> reading = (chosen.lastBytes() == 0 ? withTimeout(room) : room.granted())
                    .thenComposeAsync(
                            _ -> chosen.api().read(watched), chosen.call().executor());
            long number = ++reads;
            running = Optional.of(new Read(number, room, reading));
            return reading.thenApply(_ -> number);
        }
    }

    /** An open stream waits for memory as long as that takes, but a new one gets an error. */
    private static CompletableFuture<Void> withTimeout(Hold room) {
        return room.granted()
                .orTimeout(FIRST_WAIT_SECONDS, TimeUnit.SECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new HttpProblem(
                                        503,
                                        "BUSY",
                                        "the results of other watches have filled this caller's share of the node's"
                                                + " memory for " + FIRST_WAIT_SECONDS + " s")
                                : failure));
    }

    private void publish() {
        Read read;
        Optional<WatchReading> base;
        Bytes baseDigest;
        synchronized (groups) {
            if (closed) {
                return;
            }
            read = running.orElseThrow();
            base = latest.flatMap(WatchedResult::kept);
            baseDigest = latest.map(WatchedResult::digest).orElse(Bytes.EMPTY);
        }
        WatchReading reading = read.reading.resultNow();
        Bytes digest = WaitQuery.digestOf(reading.event());
        Optional<WatchedResult.Patch> patch = base.filter(_ -> !digest.equals(baseDigest))
                .flatMap(reading::patchFrom)
                .map(event -> new WatchedResult.Patch(baseDigest, event));
        List<WatchStream> receivers;
        synchronized (groups) {
            if (closed) {
                return;
            }
            running = Optional.empty();
            receivers = distribute(new WatchedResult(reading, digest, patch, read.room), read.number);
        }
        receivers.forEach(WatchStream::send);
        synchronized (groups) {
            asking = false;
            askIfWanted();
        }
    }

    /** Returns the members for which the result is new. */
    private List<WatchStream> distribute(WatchedResult result, long number) {
        boolean personal = result.reading().personal();
        if (personal) {
            regroup(members.keySet().stream()
                    .filter(member -> !member.caller().equals(reader.caller()))
                    .collect(Collectors.groupingBy(WatchStream::caller))
                    .values());
        }
        List<WatchStream> receivers = new ArrayList<>();
        boolean missed = false;
        for (Map.Entry<WatchStream, Long> member : members.entrySet()) {
            if (member.getValue() >= number) {
                missed |= !member.getKey().has(result);
            } else if (member.getKey().offer(result)) {
                receivers.add(member.getKey());
            }
        }
        latest.ifPresent(WatchedResult::outdate);
        latest = Optional.of(result);
        result.offered(members.keySet().stream().anyMatch(WatchStream::takesPatches));
        nextReadNanos = System.nanoTime() + NANOS_PER_EVENT * (receivers.size() - 1);
        if (missed) {
            changes.refresh();
        }
        listAs(new WatchGroups.Key(reader.api().query(), personal, reader.caller()));
        return receivers;
    }

    private void listAs(WatchGroups.Key next) {
        key.ifPresent(last -> groups.unlist(last, this));
        key = Optional.of(next);
        WatchGroup listed = groups.list(next, this);
        if (listed != this) {
            listed.absorb(this);
        }
        if (members.isEmpty()) {
            close();
        }
    }

    /**
     * This group's wait serves a stream that has an equal result. If the results differ, either may be the newer one, so the group reads again.
     * A read that is running makes this comparison when it ends.
     */
    private void absorb(WatchGroup other) {
        WatchedResult own = latest.orElseThrow();
        WatchedResult theirs = other.latest.orElseThrow();
        boolean differs = !other.members.keySet().stream().allMatch(member -> member.has(own));
        other.members.keySet().forEach(this::add);
        other.members.clear();
        if (own.kept().isEmpty() && theirs.kept().isPresent() && own.digest().equals(theirs.digest())) {
            own.outdate();
            latest = other.latest;
            other.latest = Optional.empty();
        }
        if (differs && running.isEmpty()) {
            changes.refresh();
        }
        ask();
    }

    private void regroup(Collection<List<WatchStream>> leaving) {
        for (List<WatchStream> streams : leaving) {
            streams.forEach(members::remove);
            form(groups, streams);
        }
    }

    /** The cause may lie with the reader, such as a role that it lacks or an exception that only it provokes. */
    private Void fail(Throwable failure) {
        WatchStream failed;
        synchronized (groups) {
            if (closed) {
                return null;
            }
            close();
            failed = reader;
            if (members.remove(failed) != null) {
                failed.failed(failure);
            }
            regroup(members.keySet().stream().map(List::of).toList());
        }
        failed.send();
        return null;
    }

    private void close() {
        closed = true;
        key.ifPresent(last -> groups.unlist(last, this));
        running.ifPresent(read -> read.room.release());
        running = Optional.empty();
        latest.ifPresent(WatchedResult::abandon);
        latest = Optional.empty();
        changes.close();
    }
}
