package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.raft.compat.FollowerCatchUp;
import io.quorate.statemachine.raft.group.FollowerStreams;
import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.replication.Thrift.Progress;
import io.quorate.topology.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/** What the senders from one shard's leader to its followers ({@link PromptAppenders}) have in common. Thread-safe. */
public final class Senders implements FollowerStreams {
    /** To one follower. */
    interface Sender extends LogAppender {
        Progress progress();

        EntryStream stream();

        /** Describes a checkpoint transfer to the follower that keeps failing. */
        Optional<String> problem();
    }

    /** For so many delays nothing is held back: who has waited for a follower is likely to do so again. */
    private static final int HURRIED_DELAYS = 10;

    private static final long LOOK_AGAIN_MILLIS = 10;

    private final List<Sender> running = new CopyOnWriteArrayList<>();
    private final Set<RaftPeerId> expectedBack = ConcurrentHashMap.newKeySet();
    private final long delayNanos;
    private final UnreadableLog unreadable;
    private volatile long hurriedUntilNanos = System.nanoTime();

    /** One sequence for all streams and terms, so that an id tells whether a request is older than a read. */
    private final AtomicLong requestIds = new AtomicLong();

    private volatile Listener replies = (follower, requestId, term) -> {};

    /** @param delay {@link io.quorate.statemachine.raft.RatisSettings#sendDelay} */
    public Senders(Duration delay, UnreadableLog unreadable) {
        this.delayNanos = delay.toNanos();
        this.unreadable = unreadable;
    }

    /** Sets where the replies on all streams are reported. */
    public void reportTo(Listener listener) {
        replies = listener;
    }

    Listener replies() {
        return replies;
    }

    long takeRequestId() {
        return requestIds.getAndIncrement();
    }

    @Override
    public long nextRequestId() {
        return requestIds.get();
    }

    @Override
    public boolean probe(PeerId follower) {
        return streamTo(follower).filter(EntryStream::probe).isPresent();
    }

    @Override
    public void open(PeerId follower) {
        streamTo(follower).ifPresent(EntryStream::openSoon);
    }

    private Optional<EntryStream> streamTo(PeerId follower) {
        for (Sender sender : running) {
            if (sender.stream().peer().equals(follower)) {
                return Optional.of(sender.stream());
            }
        }
        return Optional.empty();
    }

    long delayNanos() {
        return delayNanos;
    }

    public UnreadableLog unreadable() {
        return unreadable;
    }

    /** The first {@link Sender#problem}, if any sender has one. */
    public Optional<String> problem() {
        return running.stream().flatMap(sender -> sender.problem().stream()).findFirst();
    }

    /** A peer leaves for a moment and keeps its log: Ratis would send it the whole state, as to every newcomer. */
    public void expectBack(RaftPeerId peer) {
        expectedBack.add(peer);
    }

    /** Before it runs. */
    void add(Sender sender) {
        FollowerInfo follower = sender.getFollower();
        if (expectedBack.remove(sender.getFollowerId())
                && sender.getLeaderState().isFollowerBootstrapping(follower)) {
            follower.setAttemptedToInstallSnapshot();
            follower.setNextIndex(sender.getServer().getRaftConf().getLogEntryIndex()); // it says where it has less
        }
        running.add(sender);
    }

    void remove(Sender sender) {
        running.remove(sender);
    }

    /** Somebody waits for more than the commit: what is held back goes now, and for a moment nothing is held back. Does not block. */
    public void hurry() {
        boolean mayHaveHeld = delayNanos > 0 && !isHurried();
        hurriedUntilNanos = System.nanoTime() + HURRIED_DELAYS * delayNanos;
        if (mayHaveHeld) {
            running.forEach(sender -> sender.getEventAwaitForSignal().signal());
        }
    }

    /**
     * Hurries until every voter has the whole log; completes at once where this replica does not lead.
     *
     * @param deadlineNanos when it completes at the latest, by {@link System#nanoTime}
     * @param worker where it looks again
     */
    public CompletableFuture<Void> handOn(long deadlineNanos, Executor worker) {
        if (System.nanoTime() - deadlineNanos > 0 || running.stream().noneMatch(Senders::isVoterBehind)) {
            return CompletableFuture.completedFuture(null);
        }
        hurry();
        Executor later = CompletableFuture.delayedExecutor(LOOK_AGAIN_MILLIS, TimeUnit.MILLISECONDS, worker);
        return CompletableFuture.supplyAsync(() -> handOn(deadlineNanos, worker), later)
                .thenCompose(done -> done);
    }

    /** How far a follower has said that it has the log on its disk; -1 if it has not, to this leader. */
    public long matchIndex(PeerId follower) {
        return running.stream()
                .filter(sender -> sender.getFollowerId().toString().equals(follower.toString()))
                .mapToLong(sender -> sender.getFollower().getMatchIndex())
                .max()
                .orElse(-1);
    }

    private static boolean isVoterBehind(Sender sender) {
        return sender.getServer().getRaftConf().getPeer(sender.getFollowerId()) != null
                && sender.getFollower().getMatchIndex() < sender.getRaftLog().getNextIndex() - 1;
    }

    /**
     * To be called before and after members change. Ratis takes who came in as a listener, or whose sender was restarted, for a newcomer as long as this
     * replica leads ({@code LeaderStateImpl.checkStaging}, 3.3.1). While the next one is brought up to date its answers would commit nothing,
     * it would be waited for, and if that change failed it would be sent nothing any more.
     */
    public void markMembersCaughtUp() {
        for (Sender sender : running) {
            RaftServer.Division division = sender.getServer();
            RaftConfiguration members = division.getRaftConf();
            if (sender.getLeaderState().isFollowerBootstrapping(sender.getFollower())
                    && members.getPeer(sender.getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null) {
                synchronized (division) { // as Ratis, where it looks at newcomers
                    FollowerCatchUp.markCaughtUp(sender.getFollower());
                }
                sender.triggerHeartbeat(); // which ends its starting state
            }
        }
    }

    boolean isHurried() {
        return System.nanoTime() - hurriedUntilNanos < 0;
    }

    /**
     * As {@link Thrift#isSpare}. Nobody is while members change, when it takes two majorities; nor who lacks the configuration, without
     * which a new member does not vote; nor on account of a witness, which would then have to lead first when the leader ends.
     */
    boolean isSpare(Sender sender) {
        RaftConfiguration members = sender.getServer().getRaftConf();
        if (!members.getPreviousPeers().isEmpty()
                || sender.getFollower().getMatchIndex() < members.getLogEntryIndex()) {
            return false;
        }
        List<Progress> others = new ArrayList<>(running.size());
        for (Sender other : running) {
            RaftPeer voter = members.getPeer(other.getFollowerId());
            if (other != sender && voter != null && !RaftView.isWitness(voter)) {
                others.add(other.progress());
            }
        }
        return Thrift.isSpare(
                sender.progress(), others, members.getCurrentPeers().size());
    }
}
