package io.quorate.gossip.membership;

import io.quorate.topology.PeerId;
import io.quorate.wal.membership.MemberStatus;
import io.quorate.wal.membership.MembershipListener;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The changes that one listener has not heard yet: the latest for each member, so a stuck listener costs bounded memory. Thread-safe. */
final class ListenerFeed {
    private static final Logger log = LoggerFactory.getLogger(ListenerFeed.class);

    private final MembershipListener listener;
    private final Executor threads;
    private final Map<PeerId, MemberStatus> pending = new LinkedHashMap<>();
    private boolean draining;
    private volatile boolean cancelled;

    /** These two belong to the thread that drains. */
    private final TreeSet<PeerId> live = new TreeSet<>();

    private Optional<PeerId> coordinator = Optional.empty();

    ListenerFeed(MembershipListener listener, Executor threads) {
        this.listener = listener;
        this.threads = threads;
    }

    synchronized void offer(List<MemberStatus> changes) {
        changes.forEach(status -> pending.put(status.member().id(), status));
        if (!draining && !pending.isEmpty()) {
            draining = true;
            threads.execute(this::drain);
        }
    }

    void cancel() {
        cancelled = true;
    }

    private synchronized List<MemberStatus> take() {
        List<MemberStatus> batch = List.copyOf(pending.values());
        pending.clear();
        draining = !batch.isEmpty();
        return batch;
    }

    private void drain() {
        for (List<MemberStatus> batch = take(); !batch.isEmpty(); batch = take()) {
            for (MemberStatus status : batch) {
                if (status.member().isLive()) {
                    live.add(status.member().id());
                } else {
                    live.remove(status.member().id());
                }
                call(() -> listener.memberChanged(status));
            }
            if (!live.isEmpty() && !coordinator.equals(Optional.of(live.first()))) {
                coordinator = Optional.of(live.first());
                call(() -> listener.coordinatorChanged(live.first()));
            }
        }
    }

    private void call(Runnable event) {
        try {
            if (!cancelled) {
                event.run();
            }
        } catch (RuntimeException | Error e) {
            log.warn("a membership listener failed; it still gets later events", e);
        }
    }
}
