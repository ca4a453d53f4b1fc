package io.quorate.server.api;

import io.quorate.server.http.EventText;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpStream;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.CallerNames;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends the results of a {@link WatchGroup} to one client, as server-sent events. It holds the result that the socket is taking and the newest
 * one, and no thread. A result may come from the read of another caller, so this stream checks its own caller before each write.
 *
 * <p>Guarded by the lock of {@link WatchGroups}. The methods that a group calls need that lock, except {@link #send}.
 */
final class WatchStream {
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(4);
    private static final Bytes HEARTBEAT = Bytes.utf8(":\n\n");

    private final WatchGroups groups;
    private final HttpCall call;
    private final WatchApi api;
    private final boolean patches;
    private final Optional<String> caller;
    private final String account;
    private final CompletableFuture<Void> first = new CompletableFuture<>();

    private Optional<WatchGroup> group = Optional.empty();
    private Optional<HttpStream> out = Optional.empty();
    private Optional<WatchedResult> waiting = Optional.empty();
    private Optional<WatchedResult> sending = Optional.empty();
    private Optional<Throwable> failure = Optional.empty();

    /** The digest of the last result whose write has begun. */
    private Bytes sent = Bytes.EMPTY;

    /** The shards that the last read has reached. */
    private Set<ShardId> shards = Set.of();

    private long lastBytes;
    private boolean writing;
    private boolean heartbeatDue;
    private boolean ended;

    WatchStream(WatchGroups groups, HttpCall call, WatchApi api, boolean patches) {
        this.groups = groups;
        this.call = call;
        this.api = api;
        this.patches = patches;
        this.caller = CallerNames.of(call.caller());
        this.account = call.account();
    }

    /** Completes when there is a first result. The caller must then {@link #open} the stream. */
    CompletableFuture<Void> start() {
        synchronized (groups) {
            WatchGroup.form(groups, List.of(this));
        }
        return first;
    }

    void open(HttpStream response) {
        synchronized (groups) {
            out = Optional.of(response);
        }
        response.closed().thenRun(this::leave);
        scheduleHeartbeat();
        send();
    }

    HttpCall call() {
        return call;
    }

    WatchApi api() {
        return api;
    }

    /** Returns all that a handler can learn about the caller. */
    Optional<String> caller() {
        return caller;
    }

    String account() {
        return account;
    }

    boolean takesPatches() {
        return patches;
    }

    /** Returns 0 before the first result. */
    long lastBytes() {
        return lastBytes;
    }

    boolean isIdle() {
        return waiting.isEmpty() && sending.isEmpty();
    }

    /** Returns whether the newest result that this stream was offered equals this one. */
    boolean has(WatchedResult result) {
        return waiting.map(WatchedResult::digest).orElse(sent).equals(result.digest());
    }

    void joined(WatchGroup next) {
        group = Optional.of(next);
    }

    /** Replaces any result that still waits, and returns whether there is something to {@link #send}. */
    boolean offer(WatchedResult result) {
        shards = result.reading().shards();
        lastBytes = result.reading().event().length();
        release(waiting);
        waiting = Optional.of(result).filter(_ -> !result.digest().equals(sent));
        waiting.ifPresent(next -> next.retain(account));
        return waiting.isPresent();
    }

    /** Notes why the stream must end. Its group has removed it. */
    void failed(Throwable cause) {
        group = Optional.empty();
        failure = Optional.of(cause);
    }

    /** Writes what is due, unless a write is under way. */
    void send() {
        Runnable step;
        synchronized (groups) {
            step = nextStep();
        }
        try {
            step.run();
        } catch (RuntimeException refused) {
            end(call.shown(ChangeStream.problem(refused)));
        }
    }

    private Runnable nextStep() {
        if (writing || ended) {
            return () -> {};
        } else if (out.isEmpty()) {
            Optional<Throwable> cause = failure.filter(_ -> waiting.isEmpty());
            return () -> cause.ifPresentOrElse(first::completeExceptionally, () -> first.complete(null));
        }
        Set<ShardId> needed = shards;
        if (waiting.filter(next -> next.maySendTo(account)).isPresent()) {
            return beginResult(waiting.get(), needed);
        } else if (failure.isPresent()) {
            Throwable cause = failure.get();
            writing = true;
            return () -> {
                HttpProblem shown = call.shown(ChangeStream.problem(cause));
                authorize(needed);
                end(shown);
            };
        } else if (heartbeatDue) {
            heartbeatDue = false;
            writing = true;
            return () -> write(HEARTBEAT, needed);
        } else if (isIdle()) {
            group.ifPresent(WatchGroup::ask);
        }
        return () -> {};
    }

    private Runnable beginResult(WatchedResult result, Set<ShardId> needed) {
        WatchReading reading = result.reading();
        Bytes event = result.patchFrom(sent).filter(_ -> patches).orElse(reading.event());
        sent = result.digest();
        sending = waiting;
        waiting = Optional.empty();
        writing = true;
        return () ->
                write(reading.refusal().map(refusal -> eventOf(result, refusal)).orElse(event), needed);
    }

    private Bytes eventOf(WatchedResult result, HttpProblem refusal) {
        HttpProblem shown = call.shown(refusal);
        synchronized (groups) {
            return result.eventOf(shown);
        }
    }

    /** Nothing is sent to a caller that has lost its permission. */
    private void authorize(Set<ShardId> needed) {
        needed.forEach(shard -> call.reauthorize(AccessRole.READER, shard));
    }

    private void write(Bytes event, Set<ShardId> needed) {
        authorize(needed);
        out.orElseThrow().write(event).thenRun(() -> {
            synchronized (groups) {
                release(sending);
                sending = Optional.empty();
                writing = false;
            }
            send();
        });
    }

    /** Only the thread that has set {@link #writing} may call this. */
    private void end(HttpProblem shown) {
        leave();
        out.orElseThrow().write(Bytes.utf8(EventText.end(shown)));
        out.orElseThrow().close();
    }

    private void scheduleHeartbeat() {
        WatchGroups.after(HEARTBEAT_NANOS)
                .thenRunAsync(this::beat, groups.senders())
                .exceptionally(stopped -> {
                    synchronized (groups) {
                        group.ifPresent(own -> own.remove(this));
                        failed(stopped);
                    }
                    send();
                    return null;
                });
    }

    private void beat() {
        synchronized (groups) {
            if (ended) {
                return;
            }
            heartbeatDue = true;
        }
        scheduleHeartbeat();
        send();
    }

    private void leave() {
        synchronized (groups) {
            ended = true;
            group.ifPresent(own -> own.remove(this));
            group = Optional.empty();
            release(waiting);
            release(sending);
            waiting = Optional.empty();
            sending = Optional.empty();
        }
    }

    private void release(Optional<WatchedResult> result) {
        result.ifPresent(held -> held.release(account));
    }
}
