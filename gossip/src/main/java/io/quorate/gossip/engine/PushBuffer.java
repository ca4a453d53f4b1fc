package io.quorate.gossip.engine;

import io.quorate.gossip.replication.Action;
import io.quorate.gossip.replication.Message;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.wal.merge.Origin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Combines the pushes that no client waits for, because each packet costs its receiver an fsync and an answer. A push after a pause leaves
 * at once. The window of each peer bounds what waits. The event loop owns it.
 */
final class PushBuffer {

    static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Larger packets would save little more. */
    private static final int FULL_BYTES = 1 << 20;

    private final Consumer<Action.Send> link;
    private final LongConsumer wakeAfterNanos;
    private final Map<Origin, List<Message>> waiting = new HashMap<>();
    private long waitingBytes;
    private long dueNanos;
    private boolean wakeRequested;

    /** @param wakeAfterNanos arranges for a later call of {@link #release} */
    PushBuffer(Consumer<Action.Send> link, LongConsumer wakeAfterNanos, long nowNanos) {
        this.link = link;
        this.wakeAfterNanos = wakeAfterNanos;
        this.dueNanos = nowNanos;
    }

    /** Keeps a push, and sends anything else. */
    void send(Action.Send send) {
        if (send.messages().get(0) instanceof Message.Push push) {
            waiting.computeIfAbsent(send.to(), peer -> new ArrayList<>()).addAll(send.messages());
            waitingBytes +=
                    push.batches().stream().mapToLong(WriteBatch::sizeBytes).sum();
            if (waitingBytes >= FULL_BYTES) {
                flush();
            }
        } else {
            link.accept(send);
        }
    }

    /** Sends the pushes if they are urgent or due. */
    void release(boolean urgent, long nowNanos) {
        if (waiting.isEmpty()) {
            return;
        }
        if (urgent || nowNanos - dueNanos >= 0) {
            flush();
            dueNanos = nowNanos + INTERVAL_NANOS;
            wakeRequested = false;
        } else if (!wakeRequested) {
            wakeRequested = true;
            wakeAfterNanos.accept(dueNanos - nowNanos);
        }
    }

    void flush() {
        waiting.forEach((peer, messages) -> link.accept(new Action.Send(peer, messages)));
        waiting.clear();
        waitingBytes = 0;
    }
}
