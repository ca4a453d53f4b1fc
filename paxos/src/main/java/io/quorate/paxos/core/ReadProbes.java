package io.quorate.paxos.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Confirms leadership without a clock. A later leader needs promises from a majority, so if a majority that is asked after a read began
 * knows no higher ballot, nothing was committed elsewhere before the read.
 */
final class ReadProbes {
    private record Read(long id, long index, long probe) {}

    private final Context context;
    private final Ballot ballot;
    private final List<Follower> followers;
    private final MemberSet configuration;
    private final int majority;
    private final Deque<Read> waiting = new ArrayDeque<>();
    private long latest;
    private long confirmed;
    private long sentAt;
    private long waitingSince;

    ReadProbes(Context context, Ballot ballot, List<Follower> followers, MemberSet configuration) {
        this.context = context;
        this.ballot = ballot;
        this.followers = followers;
        this.configuration = configuration;
        this.majority = configuration.majority();
    }

    void begin(long id, long index) {
        waiting.add(new Read(id, index, latest + 1));
        probe();
    }

    /** Sends a new probe and returns its number. */
    long probe() {
        if (isIdle()) {
            waitingSince = context.now;
        }
        latest++;
        send();
        count(latest);
        return latest;
    }

    boolean isConfirmed(long probe) {
        return probe <= confirmed;
    }

    void confirmed(Follower follower, long probe) {
        if (probe <= latest) {
            follower.confirmedProbe = Math.max(follower.confirmedProbe, probe);
            count(probe);
        }
    }

    private void count(long probe) {
        if (probe > confirmed && hasMajority(probe)) {
            confirmed = probe;
            waitingSince = context.now;
        }
        while (!waiting.isEmpty() && isConfirmed(waiting.peek().probe())) {
            Read read = waiting.remove();
            context.emit(new Action.ReadConfirmed(read.id(), read.index()));
        }
    }

    private boolean hasMajority(long probe) {
        int count = 1;
        for (Follower follower : followers) {
            if (follower.votes() && follower.confirmedProbe >= probe) {
                count++;
            }
        }
        return count >= majority;
    }

    private void send() {
        sentAt = context.now;
        for (Follower follower : followers) {
            if (follower.votes() && follower.confirmedProbe < latest && context.reaches(follower.id)) {
                context.send(follower.id, new Message.Probe(ballot, latest));
            }
        }
    }

    void tick() {
        if (!isIdle() && context.isOverdue(sentAt, context.settings.retryMillis(), configuration)) {
            send();
        }
    }

    boolean isIdle() {
        return confirmed == latest;
    }

    boolean isStalled() {
        return !isIdle() && context.isOverdue(waitingSince, context.settings.stallTimeoutMillis(), configuration);
    }

    void failAll() {
        waiting.forEach(read -> context.emit(new Action.ReadFailed(read.id(), "leadership ended during the read")));
        waiting.clear();
    }
}
