package io.quorate.wal.stripe.store;

import io.quorate.topology.NodeId;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.StripeCommand;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.chunk.ChunkException;
import io.quorate.wal.stripe.chunk.ChunkException.Problem;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.chunk.ChunkRequest;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import io.quorate.wal.stripe.chunk.ChunkStore;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** A shard's log and nodes with simulated disks, and clients of which each may die at any of its calls, before or after it took effect. */
final class StripeWorld {
    private final RandomGenerator random;
    private final StripedObjects objects = new StripedObjects();
    private final Map<NodeId, Node> nodes = new TreeMap<>();
    private final Set<NodeId> removed = new HashSet<>();
    private final Map<NodeId, String> zones = new TreeMap<>();
    private final Map<NodeId, ChunkUse> setAside = new TreeMap<>();
    /** Whether the log answers with what it knew when the client began: a bug that no client survives. */
    private final boolean answersLate;

    private final Map<Operation, Integer> asked = new EnumMap<>(Operation.class);

    /** The objects that clients have reported as destroyed. */
    final Set<String> destroyed = new TreeSet<>();

    /** What scrubs have told the log, in order. */
    final List<Optional<NodeId>> scrubs = new ArrayList<>();

    private UUID group = new UUID(17, 17);
    private boolean logIsAway;
    private boolean sendsLate;
    private long lsn = 100;
    private long millis;
    private Client last = new Client(Integer.MAX_VALUE, 0, () -> {});

    private static final class Node {
        SimulatedDisk disk = new SimulatedDisk();
        boolean down;
        /** Chunks that fit in a file. */
        long room = Long.MAX_VALUE;
    }

    /** Ends a client: no code of its own runs any more. */
    static final class Death extends Error {
        private static final long serialVersionUID = 1;
    }

    StripeWorld(int nodeCount, RandomGenerator random) {
        this(nodeCount, random, false);
    }

    StripeWorld(int nodeCount, RandomGenerator random, boolean answersLate) {
        this.random = random;
        this.answersLate = answersLate;
        for (int i = 1; i <= nodeCount; i++) {
            nodes.put(new NodeId("n" + i), new Node());
        }
    }

    StripedStore client() {
        return client(Integer.MAX_VALUE, 0, () -> {});
    }

    /** One that dies at that step, counted from 1; each call has two, before and after it took effect. */
    StripedStore clientThatDiesAt(int step) {
        return client(step, 0, () -> {});
    }

    /** The same, and at another of its steps something else happens. */
    StripedStore client(int diesAt, int interruptedAt, Runnable meanwhile) {
        last = new Client(diesAt, interruptedAt, meanwhile);
        return new StripedStore(last, last);
    }

    Turns turns() {
        client();
        return new Turns(last, last, 0);
    }

    /** Whether questions to the log fail. */
    void logIsAway(boolean now) {
        logIsAway = now;
    }

    /** From now on a chunk leaves its writer's memory only when that waits for the answer. */
    void sendLate() {
        sendsLate = true;
    }

    /** Whether the last client reaches neither log nor nodes; an answer that is on its way is lost. */
    void cutOff(boolean now) {
        last.cutOff = now;
    }

    /** Takes no more bytes; all else works. */
    void fill(NodeId node) {
        leaveRoom(node, -1);
    }

    /** Takes no file of more chunks. */
    void leaveRoom(NodeId node, long chunks) {
        nodes.get(node).room = chunks;
    }

    /** How often any node was, by anybody. */
    int asked(Operation operation) {
        return asked.getOrDefault(operation, 0);
    }

    /** Of the last client. */
    int steps() {
        return last.steps;
    }

    SimulatedDisk disk(NodeId node) {
        return nodes.get(node).disk;
    }

    /** Loses power: what was not synced may be gone once it is back. */
    void stop(NodeId node) {
        nodes.get(node).down = true;
    }

    void start(NodeId node) {
        Node there = nodes.get(node);
        if (there.down) {
            there.disk = there.disk.afterPowerLoss(random);
            there.down = false;
        }
    }

    /** Comes back with an empty disk. */
    void wipe(NodeId node) {
        nodes.get(node).disk = new SimulatedDisk();
        nodes.get(node).down = false;
    }

    boolean isDown(NodeId node) {
        return nodes.get(node).down;
    }

    /** Is no part of the cluster any more, with all it had. */
    void remove(NodeId node) {
        stop(node);
        removed.add(node);
    }

    void place(NodeId node, String zone) {
        zones.put(node, zone);
    }

    void setAside(NodeId node, ChunkUse use) {
        setAside.put(node, use);
    }

    /** Is another shard on nodes of the same names; before anything is written. */
    void regroup(UUID other) {
        group = other;
    }

    void pass(long someMillis) {
        millis += someMillis;
    }

    Set<NodeId> all() {
        return nodes.keySet();
    }

    Listing objects() {
        return objects.list();
    }

    private final class Client implements ObjectLog, ChunkNodes {
        private final int diesAt;
        private final int interruptedAt;
        private final Runnable meanwhile;
        private final Listing atFirst = objects.list();
        private int steps;
        private boolean cutOff;

        Client(int diesAt, int interruptedAt, Runnable meanwhile) {
            this.diesAt = diesAt;
            this.interruptedAt = interruptedAt;
            this.meanwhile = meanwhile;
        }

        private void step() {
            if (++steps >= diesAt) {
                throw new Death();
            }
            if (steps == interruptedAt) {
                meanwhile.run();
            }
        }

        private void checkReaches() throws IOException {
            if (cutOff) {
                throw new IOException("no answer");
            }
        }

        @Override
        public void scrubbed(Optional<NodeId> unrepaired) {
            scrubs.add(unrepaired);
        }

        @Override
        public void destroyed(StripedObject object, long stripe) {
            destroyed.add(object.name());
        }

        @Override
        public UUID group() {
            return group;
        }

        @Override
        public Listing objects() throws IOException {
            step();
            if (logIsAway || cutOff) {
                throw new IOException("no leader");
            }
            return answersLate ? atFirst : objects.list();
        }

        @Override
        public Lsn change(StripeCommand command) throws IOException {
            step();
            checkReaches();
            LogRecord record = LogRecord.sessionless(EntryKind.STRIPE, command.encode());
            LogEntry entry = new LogEntry(new Lsn(++lsn), 1, millis, record);
            ApplyResult result = objects.apply(entry);
            step();
            checkReaches();
            if (result.refused()) {
                throw new RefusedException(result.value().utf8());
            }
            return entry.lsn();
        }

        @Override
        public Set<NodeId> all() {
            Set<NodeId> all = new TreeSet<>(nodes.keySet());
            all.removeAll(removed);
            return all;
        }

        @Override
        public String zone(NodeId node) {
            return zones.getOrDefault(node, "");
        }

        @Override
        public Map<NodeId, ChunkUse> setAside() {
            return setAside;
        }

        @Override
        public CompletableFuture<Bytes> call(NodeId node, ChunkRequest request) {
            step();
            if (sendsLate && request.operation() == Operation.WRITE) {
                return whenWaitedFor(() -> answer(nodes.get(node), request));
            }
            CompletableFuture<Bytes> answer = cutOff ? unreachable() : answer(nodes.get(node), request);
            step();
            return cutOff ? unreachable() : answer;
        }
    }

    private static CompletableFuture<Bytes> whenWaitedFor(Supplier<CompletableFuture<Bytes>> call) {
        return new CompletableFuture<>() {
            @Override
            public Bytes join() {
                return call.get().join();
            }
        };
    }

    private static CompletableFuture<Bytes> unreachable() {
        return CompletableFuture.failedFuture(new ChunkException(Problem.UNREACHABLE, "down"));
    }

    private CompletableFuture<Bytes> answer(Node node, ChunkRequest request) {
        asked.merge(request.operation(), 1, Integer::sum);
        if (node.down) {
            return unreachable();
        }
        long chunks = request.number() + (request.operation() == Operation.BEGIN ? 0 : 1);
        if (chunks > node.room
                && Set.of(Operation.BEGIN, Operation.WRITE, Operation.REPAIR).contains(request.operation())) {
            return CompletableFuture.failedFuture(new ChunkException(Problem.DISK, "no room"));
        }
        Bytes header = request.encodeHeader();
        byte[] message = new byte[header.length() + request.frame().length()];
        header.copyTo(message, 0);
        request.frame().copyTo(message, header.length());
        try {
            return CompletableFuture.completedFuture(new ChunkStore(group, node.disk, new ReentrantReadWriteLock())
                    .handle(ChunkRequest.decode(Bytes.wrap(message))));
        } catch (ChunkException e) {
            node.down = node.down || e.getCause() instanceof SimulatedDisk.PowerLoss;
            return CompletableFuture.failedFuture(e);
        }
    }
}
