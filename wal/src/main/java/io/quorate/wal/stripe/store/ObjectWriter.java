package io.quorate.wal.stripe.store;

import io.quorate.topology.NodeId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.Place;
import io.quorate.wal.stripe.StripeCommand.Begin;
import io.quorate.wal.stripe.StripeCommand.Delete;
import io.quorate.wal.stripe.StripeCommand.Publish;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Writes one object. Nodes that do not even begin, such as those that have no room for it, are replaced by others if there are enough. */
final class ObjectWriter {
    /** After this a writer is taken for dead. */
    private static final long LIFE_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final ObjectLog log;
    private final ChunkNodes nodes;
    private final NewObject wanted;
    private final Stripe.Maker maker;
    private final Redundancy redundancy;
    /** Nodes that did not begin, and why. */
    private final Map<NodeId, String> unfit = new TreeMap<>();

    ObjectWriter(ObjectLog log, ChunkNodes nodes, NewObject wanted, Stripe.Maker maker) {
        this.maker = maker;
        this.log = log;
        this.nodes = nodes;
        this.wanted = wanted;
        this.redundancy = wanted.form().redundancy();
    }

    /** @param expectedBytes about as long as the content is; 0 if that is not known */
    StripedObject write(InputStream content, NodeChoice choice, long expectedBytes) throws IOException {
        while (true) {
            StripedObject draft = begin(choose(choice, wanted.form().seatBytes(expectedBytes)));
            ChunkTargets targets = targets(draft, wanted.form().stripes(expectedBytes));
            unfit.putAll(targets.failures());
            boolean othersLeft = choice.nodes().size() - unfit.size() >= redundancy.width();
            if (targets.failures().isEmpty() || !othersLeft) {
                return write(draft, targets, content);
            }
            giveUp(draft, targets);
        }
    }

    private List<NodeId> choose(NodeChoice choice, long seatBytes) throws TooFewNodesException {
        List<NodeId> seats = new ArrayList<>();
        Set<NodeId> excluded = new HashSet<>(unfit.keySet());
        while (seats.size() < redundancy.width()) {
            int seat = seats.size();
            List<NodeId> copies = IntStream.range(0, seat)
                    .filter(other -> wanted.form().areCopies(seat, other))
                    .mapToObj(seats::get)
                    .toList();
            NodeId next = choice.take(wanted.name(), List.of(), excluded, copies.isEmpty() ? seats : copies, seatBytes)
                    .orElseThrow(() -> new TooFewNodesException(redundancy + " needs " + redundancy.width()
                            + " nodes, and " + seats.size() + " answer"
                            + choice.textOfSilent()
                            + choice.textOfSetAside()));
            seats.add(next);
            excluded.add(next);
        }
        return seats;
    }

    private StripedObject begin(List<NodeId> seats) throws IOException {
        Lsn replaced = wanted.replaces().map(StripedObject::version).orElse(Lsn.ZERO);
        Lsn version = log.change(new Begin(wanted.name(), wanted.form(), seats, replaced, LIFE_MILLIS));
        return StripedObject.begun(wanted.name(), version, wanted.form(), seats);
    }

    private ChunkTargets targets(StripedObject draft, long stripes) {
        Map<Integer, Place> places = new TreeMap<>();
        for (int seat = 0; seat < draft.seats().size(); seat++) {
            places.put(seat, draft.seats().get(seat).place());
        }
        return new ChunkTargets(log.group(), nodes, draft, places, stripes);
    }

    private StripedObject write(StripedObject draft, ChunkTargets targets, InputStream content) throws IOException {
        StripedObject written;
        try {
            written = writeChunks(draft, targets, content);
        } catch (IOException | RuntimeException e) {
            boolean collected = e instanceof TooFewNodesException && isOver(draft);
            giveUp(draft, targets);
            if (collected) { // nothing is wrong with the nodes
                throw new RefusedException("object " + draft.name()
                        + " was not written: another writer started writing it, or it took more than a day");
            }
            throw e;
        }
        log.change(new Publish(wanted.name(), draft.version(), written.held(), written.length(), written.crc32c()));
        return written;
    }

    private StripedObject writeChunks(StripedObject draft, ChunkTargets targets, InputStream content)
            throws IOException {
        CheckedInputStream checked = new CheckedInputStream(content, new CRC32C());
        Pace pace = new Pace(wanted.bytesPerSecond());
        long length = 0;
        long number = 0;
        Queue<Stripe> underWay = new ArrayDeque<>();
        Optional<Stripe> next = maker.take(checked);
        while (next.isPresent()) {
            checkEnough(targets.left(), targets);
            targets.write(next.get(), number, draft.form().seats(draft.version(), number));
            length += next.get().bytes();
            pace.spend(next.get().bytes());
            number++;
            if (next.get().bytes() < draft.form().stripeBytes()) {
                break; // only the last one may be short, also of a file that grows
            }
            underWay.add(next.get());
            // older ones are answered by all that have not failed; what is still sent to others is refused there
            if (underWay.size() > targets.window()) {
                maker.giveBack(underWay.remove());
            }
            next = maker.take(checked);
        }
        Set<Integer> held = targets.finish(number);
        underWay.forEach(maker::giveBack);
        checkEnough(held.size(), targets);
        return draft.written(held, length, (int) checked.getChecksum().getValue());
    }

    private void checkEnough(int left, ChunkTargets targets) throws TooFewNodesException {
        if (left < wanted.leastNodes()) {
            throw new TooFewNodesException("object " + wanted.name() + " was not written: " + left + " of "
                    + redundancy.width() + " nodes are left, and " + redundancy + " needs " + wanted.leastNodes()
                    + " at least. " + targets.failures());
        }
    }

    /** Whether the log is known to have ended a draft. */
    private boolean isOver(StripedObject draft) {
        try {
            return log.objects().drafts().stream()
                    .noneMatch(known -> known.object().version().equals(draft.version()));
        } catch (IOException notKnown) {
            return false;
        }
    }

    /** Nobody but this writer could publish the draft, so its chunks may go at once. */
    private void giveUp(StripedObject draft, ChunkTargets targets) {
        try {
            log.change(new Delete(draft.name(), draft.version()));
        } catch (IOException expiresLater) {
            return; // and its chunks are collected then
        }
        targets.discard();
    }
}
