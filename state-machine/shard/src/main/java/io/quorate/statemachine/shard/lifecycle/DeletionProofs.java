package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.compare.ReplicaComparisons;
import io.quorate.statemachine.shard.salvage.Warrant;
import io.quorate.statemachine.store.replica.HeldWrites;
import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Asks the members of a Raft or Paxos shard for proof that they have all writes of a replica here. Thread-safe; calls block. */
public final class DeletionProofs {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long PAUSE_MILLIS = 50;

    /**
     * The members' answer.
     *
     * @param coverage why there is no warrant, if there is none
     */
    public record Outcome(Optional<Warrant> warrant, HeldWrites.Coverage coverage) {}

    private final HostResources host;
    private final ShardLives lives;
    private final NodeAuthority authority;
    private final ReplicaComparisons comparisons;

    DeletionProofs(HostResources host, ShardLives lives, NodeAuthority authority, ReplicaComparisons comparisons) {
        this.host = host;
        this.lives = lives;
        this.authority = authority;
        this.comparisons = comparisons;
    }

    /**
     * Takes a former member's replica off this node. It is deleted if a member covers it, and set aside otherwise.
     *
     * <p>The replica is closed before anyone is asked. So its log cannot grow, and two that leave at once cannot vouch for each other.
     *
     * @param shard with its present members
     * @param absentAt a committed index at which this node was not a member
     * @return false if the node was added to the shard again meanwhile, and keeps the replica
     */
    public boolean release(ShardDescriptor shard, long absentAt) throws IOException {
        authority.setAsideIfRival(shard.shard());
        Optional<ShardLives.Release> release = lives.beginRelease(shard);
        if (release.isEmpty()) {
            lives.remove(shard, Optional.empty());
            return true;
        }
        Outcome outcome = ask(shard, release.get().held(), Optional.of(absentAt));
        return lives.finishRelease(
                shard,
                release.get(),
                outcome.warrant(),
                () -> "it was removed from the shard, but " + outcome.coverage().describe());
    }

    /** Compares a set-aside copy with the shard, whose descriptor has the present members. */
    public Outcome ofCopy(ShardDescriptor shard, String id) throws IOException {
        Optional<HeldWrites> held = lives.copies().heldByCopy(shard, lives.engine(shard), id);
        return held.isPresent()
                ? ask(shard, held.get(), Optional.empty())
                : new Outcome(Optional.empty(), HeldWrites.Coverage.HIDDEN);
    }

    /** Asks again while no member answers, or one is behind. Only an intact replica has {@code absentAt}. */
    private Outcome ask(ShardDescriptor shard, HeldWrites held, Optional<Long> absentAt) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try {
            Outcome outcome = round(shard, held, absentAt, Runnable::run, deadline);
            while (outcome.warrant().isEmpty()
                    && outcome.coverage() == HeldWrites.Coverage.BEHIND
                    && System.nanoTime() - deadline < 0) {
                Executor soon = CompletableFuture.delayedExecutor(
                        PAUSE_MILLIS, TimeUnit.MILLISECONDS, host.executors().workers());
                outcome = round(shard, held, absentAt, soon, deadline);
            }
            return outcome;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }

    private Outcome round(ShardDescriptor shard, HeldWrites held, Optional<Long> absentAt, Executor when, long deadline)
            throws InterruptedException {
        // A release that keeps no checksums can only tell how far the log is committed.
        Optional<LogChain> ofOlderRelease = absentAt.map(index -> new LogChain(index, index, List.of()));
        boolean byPosition =
                absentAt.isPresent() || lives.file(shard.groupId()).descriptor().isWitness(host.self());
        BlockingQueue<Optional<LogChain>> answers = new LinkedBlockingQueue<>();
        List<CompletableFuture<Optional<LogChain>>> calls = new ArrayList<>();
        CompletableFuture<Optional<LogChain>> own =
                CompletableFuture.supplyAsync(() -> comparisons.chainOf(shard.groupId()), when);
        calls.add(own);
        others(shard)
                .forEach(peer -> calls.add(
                        own.thenCompose(begun -> comparisons.chainOf(shard.groupId(), peer, ofOlderRelease))));
        calls.forEach(call -> call.thenAccept(answers::add));
        List<HeldWrites.Coverage> found = new ArrayList<>();
        for (int i = 0; i < calls.size(); i++) {
            Optional<LogChain> live = Optional.ofNullable(
                            answers.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS))
                    .flatMap(answer -> answer);
            Optional<Warrant> warrant = live.flatMap(chain -> Warrant.covered(held, chain, byPosition));
            if (warrant.isPresent()) {
                return new Outcome(warrant, HeldWrites.Coverage.COVERED);
            }
            live.map(held::coverageBy).ifPresent(found::add);
        }
        return new Outcome(
                Optional.empty(),
                found.stream().min(HeldWrites.Coverage::compareTo).orElse(HeldWrites.Coverage.BEHIND));
    }

    /** The command of an earlier release names the initial members instead of the present ones, so the facts complete and correct its list. */
    private List<Peer> others(ShardDescriptor shard) {
        Map<PeerId, Peer> members = new HashMap<>();
        Stream.concat(shard.peers().stream(), authority.membersOf(shard.shard()).peers().stream())
                .forEach(peer -> members.putIfAbsent(peer.id(), peer));
        authority.facts().of(shard.shard()).ifPresent(fact -> members.keySet().removeIf(fact::hasLeft));
        members.remove(host.self());
        return List.copyOf(members.values());
    }
}
