package io.quorate.wal.stripe.store;

import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toSet;

import io.quorate.topology.NodeId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.Place;
import io.quorate.wal.stripe.Seat;
import io.quorate.wal.stripe.StripeCommand.Move;
import io.quorate.wal.stripe.StripeCommand.Settle;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.store.Survey.Condition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Writes lost chunks anew, object after object: makes them of the others, on a node that the shard's log has named for them before, and lets
 * that log say that they count from now on. Whoever began it later wins; one that was broken off goes on where it was.
 *
 * <p>Objects that may lose the fewest further nodes come first. Chunks that are there and only have to move count where they are until then. They
 * come last, and take neither time nor a node from those that are missing.
 */
public final class Rebuild {
    private static final int MOST_ATTEMPTS = 10;
    private static final int GENTLE_RESTS = 4;

    private final ObjectLog log;
    private final ChunkNodes nodes;
    private final Plan plan;
    private final Consumer<Progress> progress;
    private final Pace pace;
    private final Bookmarks bookmarks;
    private final List<String> left = new ArrayList<>();
    /** Nodes that did not take chunks in this run, and why. */
    private final Map<NodeId, String> unfit = new TreeMap<>();

    private long doneBytes;
    /** Of objects that have not been begun with. */
    private long waitingBytes;

    private int rebuilt;

    /**
     * What is to be done.
     *
     * @param gone nodes that are not to hold anything any more, whether they answer or not; silent ones that are not among them are waited
     *     for. Those of {@link ChunkUse#NONE} need not be named
     * @param spares nodes that are taken before others, whatever their zones
     * @param bytesPerSecond of chunks to write at most; 0 for no limit
     * @param gentle whether to work for a fifth of the time only, a stripe at a time, so that others have the disks, the network and the processors
     */
    public record Plan(Set<NodeId> gone, Set<NodeId> spares, long bytesPerSecond, boolean gentle) {
        /** One that takes the time that it needs. */
        public Plan(Set<NodeId> gone, Set<NodeId> spares, long bytesPerSecond) {
            this(gone, spares, bytesPerSecond, false);
        }

        public Plan {
            gone = Set.copyOf(gone);
            spares = Set.copyOf(spares);
            if (bytesPerSecond < 0) {
                throw new IllegalArgumentException("bytes per second < 0: " + bytesPerSecond);
            }
        }
    }

    /**
     * What was done.
     *
     * @param seats that hold their chunks again
     * @param bytes of chunks that were written
     * @param left what could not be done, and why
     */
    public record Report(int seats, long bytes, List<String> left) {
        public Report {
            left = List.copyOf(left);
        }
    }

    Rebuild(ObjectLog log, ChunkNodes nodes, Plan plan, Consumer<Progress> progress, Bookmarks bookmarks) {
        this.bookmarks = bookmarks;
        this.log = log;
        this.nodes = nodes;
        this.plan = plan;
        this.progress = progress;
        this.pace = new Pace(plan.bytesPerSecond, plan.gentle ? GENTLE_RESTS : 0);
    }

    /** @param stop asked between stripes */
    Report run(Survey survey, BooleanSupplier stop) throws IOException {
        NodeChoice choice = new NodeChoice(survey, nodes::zone, Set.of(ChunkUse.NORMAL, ChunkUse.SPARE));
        List<Task> tasks = new ArrayList<>();
        for (StripedObject object : survey.objects().published()) {
            Map<Boolean, Set<Integer>> held = lostSeats(survey, object, choice).stream()
                    .collect(partitioningBy(seat -> survey.condition(object, seat) == Condition.HELD, toSet()));
            tasks.add(new Task(object, held.get(false), false));
            tasks.add(new Task(object, held.get(true), true));
        }
        tasks.removeIf(task -> task.seats.isEmpty() || bookmarks.areOthers(task.object, task.seats));
        tasks.sort(Comparator.comparing(Task::moves).thenComparingInt(task -> margin(survey, task.object)));
        waitingBytes = tasks.stream().mapToLong(Task::bytes).sum();
        for (Task task : tasks) {
            waitingBytes -= task.bytes();
            try {
                rebuild(task, survey, choice, stop);
            } catch (RefusedException | UnreadableException e) {
                left.add(task.object.name() + ": " + e.getMessage());
            }
        }
        return new Report(rebuilt, doneBytes, left);
    }

    /**
     * Seats of an object to be written anew.
     *
     * @param moves whether their chunks are there
     */
    private record Task(StripedObject object, Set<Integer> seats, boolean moves) {
        long bytes() {
            return seats.size() * object.form().seatBytes(object.length());
        }
    }

    /** How many more nodes an object may lose, whichever they are; the most there is if it has lost too many, and likely cannot be read. */
    private static int margin(Survey survey, StripedObject object) {
        int absent = object.seats().size() - survey.count(object, Condition.HELD);
        int margin = object.form().redundancy().failuresSurvived() - absent;
        return margin < 0 ? Integer.MAX_VALUE : margin;
    }

    private boolean isToLeave(Survey survey, NodeId node) {
        return plan.gone.contains(node) || survey.use(node) == ChunkUse.NONE;
    }

    /** Seats whose chunks are lost, or are to leave their node, or that somebody began to write elsewhere. */
    private Set<Integer> lostSeats(Survey survey, StripedObject object, NodeChoice choice) throws IOException {
        // it may be lost, and then needs the node that a move would take
        boolean waits = object.seats().stream()
                .map(seat -> seat.place().node())
                .anyMatch(node -> survey.silent().containsKey(node) && !isToLeave(survey, node));
        Set<Integer> lost = new HashSet<>();
        for (int number = 0; number < object.seats().size(); number++) {
            Seat seat = object.seats().get(number);
            NodeId node = seat.place().node();
            boolean gone = isToLeave(survey, node);
            if (gone && waits && !plan.gone.contains(node) && survey.condition(object, number) == Condition.HELD) {
                left.add(object.name() + ": " + node + " keeps its chunks while another holder does not answer");
                continue;
            }
            if (gone || survey.condition(object, number) == Condition.LOST) {
                lost.add(number);
            } else if (seat.next().isPresent()) {
                if (isUsable(seat.next().get().node(), choice)) {
                    lost.add(number);
                } else { // they stay where they are
                    settle(object, number, seat.place().epoch());
                }
            }
        }
        return lost;
    }

    /**
     * Tries other nodes where one does not take its chunks, as long as there are any. Somebody else may do the same just now: who comes second
     * helps, or finds it done.
     */
    private void rebuild(Task task, Survey survey, NodeChoice choice, BooleanSupplier stop) throws IOException {
        StripedObject object = task.object;
        for (int attempt = 0; attempt < MOST_ATTEMPTS; attempt++) {
            if (stop.getAsBoolean()) {
                return;
            }
            StripedObject now = current(object);
            Set<Integer> missing = new TreeSet<>(task.seats);
            missing.removeIf(seat -> !now.seats()
                    .get(seat)
                    .place()
                    .equals(object.seats().get(seat).place()));
            if (missing.isEmpty()) {
                return;
            }
            Map<Integer, Place> places = places(now, missing, choice);
            if (!places.isEmpty()) {
                write(now, missing, places, stop);
            } else if (task.moves || !endAMove(survey, object, now)) {
                missing.forEach(seat -> left.add(object.name() + ": no node is left for the chunks that "
                        + object.seats().get(seat).place().node() + (task.moves ? " is to give up; " : " has lost; ")
                        + object.form().redundancy() + " needs "
                        + object.seats().size()
                        + " nodes that take chunks, each for one of a stripe" + (unfit.isEmpty() ? "" : "; " + unfit)
                        + choice.textOfSetAside()));
                return;
            }
        }
        left.add(object.name() + ": others move its chunks all the time");
    }

    private StripedObject current(StripedObject object) throws IOException {
        return log.find(object.name())
                .filter(known -> known.version().equals(object.version()))
                .orElseThrow(() -> new RefusedException("it was removed or replaced meanwhile"));
    }

    /** Has chunks that are there give up the node that they began to move to; false if there are none. */
    private boolean endAMove(Survey survey, StripedObject surveyed, StripedObject now) throws IOException {
        for (int seat = 0; seat < now.seats().size(); seat++) {
            if (now.seats().get(seat).next().isPresent() && survey.condition(surveyed, seat) == Condition.HELD) {
                return settle(now, seat, surveyed.seats().get(seat).place().epoch());
            }
        }
        return false;
    }

    private Map<Integer, Place> places(StripedObject object, Set<Integer> missing, NodeChoice choice)
            throws IOException {
        Map<Integer, Place> places = new TreeMap<>();
        Set<NodeId> taken = new HashSet<>(object.nodes());
        taken.addAll(plan.gone);
        taken.addAll(unfit.keySet());
        Map<Integer, NodeId> others = new TreeMap<>();
        for (int seat = 0; seat < object.seats().size(); seat++) {
            if (!missing.contains(seat)) {
                others.put(seat, object.seats().get(seat).place().node());
            }
        }
        for (int seat : missing) {
            Optional<Place> place = place(object, seat, taken, near(object, seat, others), choice);
            if (place.isPresent()) {
                places.put(seat, place.get());
                taken.add(place.get().node());
                others.put(seat, place.get().node());
            }
        }
        return places;
    }

    /** From whose zones a seat is kept away: those of its copies, if it has any. */
    private static Collection<NodeId> near(StripedObject object, int seat, Map<Integer, NodeId> others) {
        List<NodeId> copies = others.keySet().stream()
                .filter(other -> object.form().areCopies(seat, other))
                .map(others::get)
                .toList();
        return copies.isEmpty() ? List.copyOf(others.values()) : copies;
    }

    /** Where a seat's chunks are to be: where somebody began to write them, on the same node if it is there again, or on another one. */
    private Optional<Place> place(
            StripedObject object, int number, Set<NodeId> taken, Collection<NodeId> others, NodeChoice choice)
            throws IOException {
        Seat seat = object.seats().get(number);
        Optional<Place> begun = seat.next().filter(next -> isUsable(next.node(), choice));
        if (begun.isPresent()) {
            return begun;
        }
        long bytes = object.form().seatBytes(object.length());
        Optional<NodeId> node = isUsable(seat.place().node(), choice)
                ? Optional.of(seat.place().node())
                : choice.take(object.name(), plan.spares, taken, others, bytes);
        if (node.isEmpty()) {
            return Optional.empty();
        }
        Lsn epoch = log.change(new Move(object.name(), object.version(), number, node.get()));
        return Optional.of(new Place(node.get(), epoch));
    }

    private boolean isUsable(NodeId node, NodeChoice choice) {
        return choice.nodes().contains(node) && !plan.gone.contains(node) && !unfit.containsKey(node);
    }

    private void write(StripedObject object, Set<Integer> lost, Map<Integer, Place> places, BooleanSupplier stop)
            throws IOException {
        StripeSource source = new StripeSource(log.group(), nodes, object);
        lost.forEach(source::avoid);
        ChunkTargets targets = bookmarks
                .take(places)
                .orElseGet(() -> new ChunkTargets(log.group(), nodes, object, places, object.stripes()));
        StripesAhead ahead = new StripesAhead(source, targets.firstMissing(), plan.gentle ? 1 : StripesAhead.MOST);
        for (long stripe = targets.firstMissing(); stripe < object.stripes() && targets.left() > 0; stripe++) {
            if (stop.getAsBoolean()) {
                bookmarks.put(places, targets);
                return;
            }
            Stripe whole;
            try {
                whole = ahead.take();
            } catch (UnreadableException e) {
                bookmarks.put(places, targets);
                new StripeSource(log.group(), nodes, current(object)).reportIfDestroyed(log, stripe);
                throw e;
            }
            whole.complete();
            long written = targets.write(whole, stripe, object.form().seats(object.version(), stripe));
            if (plan.gentle) { // or nodes would work while this one rests
                targets.awaitWritten();
            }
            doneBytes += written;
            long stripeBytes = targets.left() * object.form().seatBytes(object.length()) / object.stripes();
            long leftBytes = waitingBytes + (object.stripes() - stripe - 1) * stripeBytes;
            progress.accept(new Progress(object.name(), doneBytes, doneBytes + leftBytes));
            pace.spend(written);
        }
        for (int seat : targets.finish(object.stripes())) {
            rebuilt += settle(object, seat, places.get(seat).epoch()) ? 1 : 0;
        }
        if (!targets.failures().isEmpty()) {
            current(object); // or its chunks were collected, and nothing is wrong with these nodes
            unfit.putAll(targets.failures());
        }
    }

    /** @return false if somebody else removed or moved it meanwhile, which the next attempt sees */
    private boolean settle(StripedObject object, int seat, Lsn epoch) throws IOException {
        try {
            log.change(new Settle(object.name(), object.version(), seat, epoch));
            return true;
        } catch (RefusedException changedMeanwhile) {
            return false;
        }
    }
}
