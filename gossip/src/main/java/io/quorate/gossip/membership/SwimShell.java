package io.quorate.gossip.membership;

import io.quorate.gossip.swim.SwimCore;
import io.quorate.gossip.swim.SwimOutput;
import io.quorate.gossip.swim.SwimSettings;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberStatus;
import io.quorate.wal.membership.MembershipCounter;
import io.quorate.wal.membership.MembershipListener;
import io.quorate.wal.membership.MembershipService;
import io.quorate.wal.membership.MembershipView;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link SwimCore} on one thread. The transport's threads only enqueue and never take this object's lock, which guards the core,
 * the seal and the feeds.
 */
final class SwimShell implements MembershipService {
    private static final Logger log = LoggerFactory.getLogger(SwimShell.class);
    private static final int INBOX_MESSAGES = 1024;

    /** The sending side of a transport. */
    interface Link {
        /** Returns false if the message was dropped. Does not wait for the recipient. */
        boolean send(String address, Bytes message);

        /** Returns the size above which a message is split. */
        int messageBytes();

        default void close() {}
    }

    private final PeerId self;
    private final long tickMillis;
    private final SwimCore core;
    private final MessageSeal seal;
    private final Link link;
    private final ThreadOwner threads;
    private final ExecutorService listenerThreads;
    private final BlockingQueue<Runnable> inbox = new ArrayBlockingQueue<>(INBOX_MESSAGES);
    private final Map<MembershipCounter, Long> counters = new ConcurrentHashMap<>();
    private final Map<MembershipListener, ListenerFeed> feeds = new HashMap<>();
    private volatile boolean closed;

    /** @param threads is stopped when this member is closed */
    SwimShell(PeerId self, String address, SwimSettings settings, MessageSeal seal, Link link, ThreadOwner threads) {
        this.threads = threads;
        this.self = self;
        this.tickMillis = settings.tickMillis();
        this.core = new SwimCore(self, address, settings, new SplittableRandom(), nowMillis());
        this.seal = seal;
        this.link = link;

        this.listenerThreads = threads.cachedPool(self.node() + "-swim-listener", Stop.FINISH);
    }

    void start() {
        threads.task(self.node() + "-swim", Stop.INTERRUPT, this::run).start();
    }

    /** Takes a message from the transport. If too many wait, it is lost, and a later exchange repairs that. */
    void deliver(Bytes message) {
        if (message.length() > MessageSeal.MAX_BYTES) {
            drop(
                    MembershipCounter.GARBLED,
                    "it has " + message.length() + " bytes; the limit is " + MessageSeal.MAX_BYTES);
            return;
        }
        Bytes own = message.compact();
        if (!inbox.offer(() -> receive(own)) && !closed) {
            drop(MembershipCounter.OVERFLOW, INBOX_MESSAGES + " others are waiting");
        }
    }

    /** Passes a hint on, unless the inbox is full. */
    void connectionBroke(String address) {
        inbox.offer(() -> core.connectionBroke(address));
    }

    private void receive(Bytes message) {
        try {
            core.receive(SwimCodec.decode(seal.open(message)));
            count(MembershipCounter.RECEIVED);
        } catch (RefusedMessageException e) {
            drop(e.reason(), e.getMessage());
        } catch (CorruptFormatException e) {
            drop(MembershipCounter.GARBLED, e.getMessage());
        }
    }

    /** Logs the first drop for each reason, and then ever fewer. */
    private void drop(MembershipCounter reason, String why) {
        long count = count(reason);
        if (Long.bitCount(count) == 1) {
            log.warn("[{}] dropped a membership message ({}, {} so far): {}", self, reason, count, why);
        }
    }

    private long count(MembershipCounter counter) {
        return counters.merge(counter, 1L, Long::sum);
    }

    private void run() {
        long nextTick = nowMillis();
        while (!closed) {
            try {
                Runnable event = inbox.poll(nextTick - nowMillis(), TimeUnit.MILLISECONDS);
                if (event != null) {
                    step(event);
                }
                if (nowMillis() - nextTick >= 0) {
                    nextTick = nowMillis() + tickMillis;
                    // Answers that have arrived count before any probe times out.
                    for (int waiting = inbox.size(); waiting > 0; waiting--) {
                        step(inbox.remove());
                    }
                    step(core::tick);
                }
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException | Error e) {
                log.error("[{}] a step of the membership protocol failed; the protocol goes on", self, e);
            }
        }
    }

    private synchronized void step(Runnable event) {
        if (closed) {
            return;
        }
        core.advance(nowMillis());
        event.run();
        SwimOutput output = core.takeOutput();
        output.changes().forEach(this::logChange);
        feeds.values().forEach(feed -> feed.offer(output.changes()));
        for (SwimOutput.Send send : output.sends()) {
            for (Bytes body : SwimCodec.encode(send.message(), link.messageBytes() - MessageSeal.OVERHEAD_BYTES)) {
                if (link.send(send.address(), seal.seal(body))) {
                    count(MembershipCounter.SENT);
                }
            }
        }
    }

    private void logChange(MemberStatus status) {
        Member member = status.member();
        log.debug(
                "[{}] member {} at {} is {}, incarnation number {}{}",
                self,
                member.id(),
                member.address(),
                member.state(),
                member.incarnation(),
                status.suspectedBy().isEmpty() ? "" : ", suspected by " + status.suspectedBy());
    }

    @Override
    public synchronized MembershipView view() {
        MembershipView view = core.view();
        Map<MembershipCounter, Long> all = new EnumMap<>(MembershipCounter.class);
        all.putAll(view.counters());
        all.putAll(counters);
        return new MembershipView(self, view.members(), view.localHealth(), view.duplicateOf(), view.unanswered(), all);
    }

    @Override
    public synchronized void addListener(MembershipListener listener) {
        if (!closed && !feeds.containsKey(listener)) {
            ListenerFeed feed = new ListenerFeed(listener, listenerThreads);
            feeds.put(listener, feed);
            feed.offer(core.view().members());
        }
    }

    @Override
    public synchronized void removeListener(MembershipListener listener) {
        Optional.ofNullable(feeds.remove(listener)).ifPresent(ListenerFeed::cancel);
    }

    @Override
    public void setSeeds(Collection<String> addresses) {
        List<String> checked = addresses.stream().map(Member::checkAddress).toList();
        step(() -> core.setSeeds(checked));
    }

    @Override
    public void evict(PeerId member) {
        step(() -> core.evict(member));
    }

    @Override
    public synchronized void close() {
        try {
            step(core::leave);
        } finally {
            closed = true;

            feeds.values().forEach(ListenerFeed::cancel);
            threads.stop();
            link.close();
        }
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
