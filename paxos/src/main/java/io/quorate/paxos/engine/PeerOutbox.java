package io.quorate.paxos.engine;

import io.quorate.paxos.wire.Packet;
import io.quorate.paxos.wire.PacketCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** Lets the messages of many groups to one node share a packet, and keeps their order. Thread-safe. */
final class PeerOutbox {
    static final int PACKET_BYTES = 16 << 10;

    private final Executor loops;
    private final Consumer<List<Packet.Item>> sender;
    private final List<Packet.Item> waiting = new ArrayList<>();
    private long bytes;

    /** @param sender must not block or call back */
    PeerOutbox(Executor loops, Consumer<List<Packet.Item>> sender) {
        this.loops = loops;
        this.sender = sender;
    }

    /** @param mayWait true if the message may wait for those of the events that are queued now */
    synchronized void send(Packet.Item item, boolean mayWait) {
        waiting.add(item);
        bytes += PacketCodec.weight(item.message());
        if (!mayWait || bytes >= PACKET_BYTES) {
            flush();
        } else if (waiting.size() == 1) {
            try {
                loops.execute(this::flush);
            } catch (RejectedExecutionException engineClosed) {
                flush();
            }
        }
    }

    synchronized void flush() {
        if (!waiting.isEmpty()) {
            List<Packet.Item> items = List.copyOf(waiting);
            waiting.clear();
            bytes = 0;
            sender.accept(items);
        }
    }
}
