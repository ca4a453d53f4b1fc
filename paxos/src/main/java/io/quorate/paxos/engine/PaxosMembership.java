package io.quorate.paxos.engine;

import io.quorate.paxos.core.Change;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.Membership;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Passes an operator's changes to the core, which checks them and carries them out one at a time. Thread-safe. */
final class PaxosMembership implements Membership {
    private static final long MAX_TIMEOUT_MILLIS = TimeUnit.DAYS.toMillis(365);

    private final Supplier<Optional<ReplicaRunner>> running;

    PaxosMembership(Supplier<Optional<ReplicaRunner>> running) {
        this.running = running;
    }

    @Override
    public CompletableFuture<Void> put(Peer peer, Duration timeout) {
        return change(new Change.Put(peer, Optional.empty()), timeout);
    }

    @Override
    public CompletableFuture<Void> put(Peer peer, Set<Peer> expected, Duration timeout) {
        return change(new Change.Put(peer, Optional.of(Set.copyOf(expected))), timeout);
    }

    @Override
    public CompletableFuture<Void> remove(PeerId peer, Duration timeout) {
        return change(new Change.Remove(peer, Optional.empty()), timeout);
    }

    @Override
    public CompletableFuture<Void> remove(PeerId peer, Set<Peer> expected, Duration timeout) {
        return change(new Change.Remove(peer, Optional.of(Set.copyOf(expected))), timeout);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId target, Duration timeout) {
        return change(new Change.Transfer(target), timeout);
    }

    private CompletableFuture<Void> change(Change change, Duration timeout) {
        ReplicaRunner runner = running.get().orElse(null);
        if (runner == null) {
            return CompletableFuture.failedFuture(notRunning());
        }
        // A transfer pauses all writes, so a silent target must not hold it for the caller's whole timeout.
        long limit = change instanceof Change.Transfer ? runner.stallTimeoutMillis() : MAX_TIMEOUT_MILLIS;
        long millis = Math.min(TimeUnit.MILLISECONDS.convert(timeout), limit);
        CompletableFuture<Void> answer = new CompletableFuture<>();
        runner.post(
                (replica, now) -> replica.change(now, runner.requests().addChange(answer), change, millis),
                () -> runner.requests().fail(answer, notRunning()));
        return answer;
    }

    private static MembershipException notRunning() {
        return new MembershipException(
                Fate.PASSING, "this replica does not lead the shard: it is closed or has failed");
    }
}
