package io.quorate.paxos.engine;

import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.PaxosReplica;
import io.quorate.paxos.core.PaxosSettings;
import io.quorate.paxos.core.Recovered;
import io.quorate.paxos.core.ReplicaProgress;
import io.quorate.paxos.core.View;
import io.quorate.paxos.core.Vote;
import io.quorate.paxos.storage.AcceptorLogException;
import io.quorate.paxos.storage.GroupRecords;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.EventLoop;
import io.quorate.wal.engine.GroupListener;
import io.quorate.wal.engine.Proposal;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds events to one {@link PaxosReplica} on its event loop, and carries out the actions. After a failure of the log, or a bug, the
 * replica stops: it takes no event and sends nothing, as if its node had crashed. Thread-safe.
 */
final class ReplicaRunner {
    private static final Logger log = LoggerFactory.getLogger(ReplicaRunner.class);
    private static final Runnable NOTHING = () -> {};

    /** One call of the core. */
    interface Event {
        void run(PaxosReplica replica, long now);
    }

    private final String name;
    private final UUID group;
    private final EngineParts engine;
    private final PaxosSettings settings;
    private final GroupListener listener;
    private final EventLoop loop;
    private final ApplyQueue applyQueue;
    private final DelayedApply delayedApply;
    private final Leadership leadership;
    private final Proposals proposals;
    private final Requests requests;
    private final CheckpointCatchUp catchUp;
    private final Queue<Action> actions = new ArrayDeque<>();
    private final AtomicBoolean tickQueued = new AtomicBoolean();
    private final Runnable ticker = this::tick;

    /** Null until {@link #start}. Only the loop uses this field and the next four. */
    private PaxosReplica replica;

    private GroupRecords disk;
    private PeerNetwork.Subscription peers;
    private boolean ticking;
    private long heldBytes;

    private volatile View view;
    private volatile ReplicaProgress progress;
    private volatile Optional<String> problem = Optional.empty();
    private volatile Optional<String> stopped = Optional.empty();

    ReplicaRunner(String name, UUID group, EngineParts engine, PaxosSettings settings, GroupListener listener) {
        this.name = name;
        this.group = group;
        this.engine = engine;
        this.settings = settings;
        this.listener = listener;
        this.loop = new EventLoop(engine.threads().loops());
        this.applyQueue = new ApplyQueue(name, listener, engine.threads().apply(), new ApplyQueue.Outcomes() {
            @Override
            public void applied(long index) {
                run((core, now) -> core.applied(now, index));
            }

            @Override
            public void halted(long index) {
                post((core, now) -> {
                    core.halted(now, index);
                    proposals.failAfter(-1, RejectReason.UNAVAILABLE, "the leader has halted");
                });
            }
        });
        this.delayedApply = new DelayedApply(settings.sendDelayMillis(), settings.windowBytes(), applyQueue::wake);
        this.leadership = new Leadership(engine.self(), listener);
        this.proposals = new Proposals(engine.threads().workers());
        this.requests = new Requests(engine.threads().workers());
        this.catchUp = new CheckpointCatchUp(name, group, engine, this);
    }

    /**
     * Creates the replica. It must be called before any event is given to this runner.
     *
     * @throws IllegalArgumentException if the checkpoint does not fit the log
     */
    void start(GroupRecords opened, Recovered recovered) {
        PaxosReplica created = new PaxosReplica(
                engine.threads().now(), engine.self(), settings, recovered, new SplittableRandom(), actions::add);
        view = created.view();
        progress = created.progress();
        loop.post(() -> {
            disk = opened;
            replica = created;
            step((core, now) -> subscribe(), NOTHING);
        });
    }

    private void subscribe() {
        peers = engine.network().subscribe((peer, event) -> post((core, now) -> core.peerChanged(now, peer, event)));
        changed(view);
    }

    /**
     * Runs an event, on this thread if the loop is idle. Coding, or the events of many groups in a row, would keep a network thread from
     * reading pings.
     */
    void run(Event event) {
        run(event, NOTHING);
    }

    /** @param ifStopped runs on the loop in place of the event if the replica has stopped */
    void run(Event event, Runnable ifStopped) {
        if (settings.dataShares() == 0 && !engine.hasManyActiveGroups()) {
            loop.run(() -> step(event, ifStopped));
        } else {
            post(event, ifStopped);
        }
    }

    /** Runs an event on another thread. */
    void post(Event event) {
        post(event, NOTHING);
    }

    void post(Event event, Runnable ifStopped) {
        loop.post(() -> step(event, ifStopped));
    }

    /** Asks the replica a question that changes nothing. It answers also after it has stopped. */
    <T> CompletableFuture<T> ask(Function<PaxosReplica, T> question) {
        return CompletableFuture.supplyAsync(
                () -> question.apply(replica), loop.isCurrentThread() ? Runnable::run : loop::run);
    }

    void receive(PeerId from, Message message, Runnable done) {
        run(
                (core, now) -> {
                    done.run();
                    core.receive(now, from, message);
                },
                done);
    }

    /** Proposes, unless the epoch in which the node saw this replica lead has ended meanwhile. */
    void propose(Proposal proposal, long epoch) {
        Runnable refuse =
                () -> proposals.fail(List.of(proposal), RejectReason.NOT_LEADER, "this replica does not lead any more");
        run(
                (core, now) -> {
                    if (leadership.proposingEpoch() == epoch) {
                        proposals.add(proposal);
                    } else {
                        refuse.run();
                    }
                },
                refuse);
    }

    /** Sends and applies at once what was delayed, and delays nothing for a moment. */
    void hurry() {
        run((core, now) -> {
            core.hurry(now);
            delayedApply.suspend(now);
        });
    }

    private void tick() {
        if (tickQueued.compareAndSet(false, true)) {
            run((core, now) -> {
                tickQueued.set(false);
                core.tick(now);
                delayedApply.advance(now, false);
                requests.answerQuestions(core, true);
            });
        }
    }

    private void step(Event event, Runnable ifStopped) {
        if (stopped.isPresent()) {
            ifStopped.run();
            return;
        }
        try {
            long now = engine.threads().now();
            replica.setLoads(engine.network().loads());
            replica.setMemoryScarce(engine.memory().isScarce());
            event.run(replica, now);
            act(now);
            while (proposals.anyWaits() && !engine.log().isCongested() && proposals.placeNext(replica, now)) {
                act(now);
            }
            if (requests.hasQuestions()) {
                requests.answerQuestions(replica, false);
            }
            setHeld(replica.heldBytes());
            problem = replica.problem();
            listener.noteActivity();
            setTicking(
                    !replica.isIdle() || proposals.anyWaits() || requests.hasQuestions() || delayedApply.isHolding());
        } catch (RuntimeException | Error e) {
            log.error("[{}] the Paxos replica stops", name, e);
            failNow(e);
        }
    }

    private void act(long now) {
        // Whatever an action sets off must already see the state that led to it.
        progress = replica.progress();
        if (replica.view() != view) {
            changed(replica.view());
        }
        for (Action action = actions.poll(); action != null; action = actions.poll()) {
            act(action);
        }
        delayedApply.advance(
                now, view.status() == View.Status.FOLLOWER && !engine.memory().isScarce());
    }

    private void act(Action action) {
        switch (action) {
            case Action.Send send ->
                engine.network().send(send.to(), group, send.message(), engine.hasManyActiveGroups());
            case Action.Persist persist -> disk.append(persist.sequence(), persist.record());
            case Action.Deliver deliver -> {
                applyQueue.deliver(proposals.chosen(deliver));
                delayedApply.delivered(deliver.payload().length());
            }
            case Action.ReadConfirmed confirmed -> requests.confirmed(confirmed);
            case Action.ReadFailed failed -> requests.failed(failed);
            case Action.Load load -> load(load, disk);
            case Action.Trim _ -> requests.trimmed();
            case Action.Ready ready -> leadership.ready(ready.epoch(), applyQueue);
            case Action.Deposed deposed -> {
                leadership.deposed();
                proposals.failAfter(deposed.committed(), RejectReason.NOT_LEADER, "the leader's epoch has ended");
            }
            case Action.FetchCheckpoint fetch -> catchUp.fetch(fetch, listener);
            case Action.InstallCheckpoint _ -> {
                proposals.failAfter(-1, RejectReason.NOT_LEADER, "the former leader has fallen behind");
                catchUp.install(applyQueue, listener);
            }
            case Action.DiscardCheckpoint _ -> catchUp.discard();
            case Action.Pause pause ->
                leadership.pause(pause.id(), () -> post((core, now) -> core.paused(now, pause.id())));
            case Action.Finished finished -> {
                leadership.finished(finished.id());
                requests.finished(finished);
            }
            case Action.ViewChanged _ -> {}
        }
    }

    private void load(Action.Load load, GroupRecords from) {
        engine.threads().workers().execute(() -> {
            try {
                List<Vote> votes = from.read(load.from(), load.to(), load.maxBytes());
                post((core, now) -> core.loaded(now, load.id(), votes));
            } catch (RuntimeException | Error e) {
                fail(e);
            }
        });
    }

    private void changed(View next) {
        View last = view;
        if (next.status() != View.Status.FOLLOWER) {
            leadership.changed(
                    next); // A caller that sees this replica named as the leader must not be refused as by a follower.
        }
        view = next;
        if (next.status() != last.status() || !next.leader().equals(last.leader())) {
            String leader = next.leader().map(PeerId::toString).orElse("none");
            log.info("[{}] {} -> {} epoch={} leader={}", name, last.status(), next.status(), next.epoch(), leader);
        }
        if (!next.configuration().equals(last.configuration())) {
            log.info("[{}] members are {}", name, next.configuration().members());
        }
        List<Peer> needed = new ArrayList<>(next.configuration().members());
        next.newcomer().ifPresent(needed::add);
        peers.watch(needed);
        leadership.changed(next);
    }

    private void setHeld(long bytes) {
        engine.memory().changed(heldBytes, bytes);
        heldBytes = bytes;
    }

    private void setTicking(boolean wanted) {
        if (wanted && !ticking) {
            engine.ticking().add(ticker);
            engine.threads().wakeTicks();
        } else if (ticking && !wanted) {
            engine.ticking().remove(ticker);
        }
        ticking = wanted;
    }

    /** Stops the replica, and tells the node why. */
    void fail(Throwable cause) {
        loop.post(() -> failNow(cause));
    }

    private void failNow(Throwable cause) {
        if (stopped.isEmpty()) {
            problem = Optional.of("the Paxos replica has stopped: " + cause);
            stop(problem.get());
            if (cause instanceof AcceptorLogException e && e.reason() == AcceptorLogException.Reason.OVERLOADED) {
                // Nothing is wrong with the files, and the node keeps trying until the queue has room.
                log.warn("[{}] reopening the Paxos replica: {}", name, e.getMessage());
                engine.node().reopen(group);
            } else {
                listener.logFailed(cause);
            }
        }
    }

    /** Stops the replica, and completes when the listener is closed. */
    CompletableFuture<Void> close() {
        return CompletableFuture.runAsync(() -> stop("the replica is closed"), loop::post)
                .handle((done, failure) -> applyQueue.close())
                .thenCompose(closed -> closed);
    }

    private void stop(String why) {
        if (stopped.isPresent()) {
            return;
        }
        stopped = Optional.of(why);
        actions.clear();
        applyQueue.wake(); // No tick will come for the entries that were delayed.
        setTicking(false);
        setHeld(0);
        catchUp.discard();
        requests.abandon(why);
        proposals.failAfter(-1, RejectReason.UNAVAILABLE, why);
        if (peers != null) {
            peers.cancel(leadership.hasLed());
        }
        leadership.stop();
    }

    /** Returns why the replica takes no more events. */
    Optional<String> stopped() {
        return stopped;
    }

    View view() {
        return view;
    }

    ReplicaProgress progress() {
        return progress;
    }

    Optional<String> problem() {
        return problem.or(() -> catchUp.problem(progress.committed()));
    }

    long stallTimeoutMillis() {
        return settings.stallTimeoutMillis();
    }

    long receivedBytes() {
        return catchUp.receivedBytes();
    }

    Leadership leadership() {
        return leadership;
    }

    ApplyQueue applyQueue() {
        return applyQueue;
    }

    /** Only an event may use the result. */
    Requests requests() {
        return requests;
    }
}
