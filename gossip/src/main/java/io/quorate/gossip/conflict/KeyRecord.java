package io.quorate.gossip.conflict;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.DataType;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeCommand.Delete;
import io.quorate.wal.merge.MergeCommand.Increment;
import io.quorate.wal.merge.MergeCommand.Keep;
import io.quorate.wal.merge.MergeCommand.Put;
import io.quorate.wal.merge.MergeCommand.Restore;
import io.quorate.wal.merge.MergeCommand.UpdateMap;
import io.quorate.wal.merge.MergeCommand.UpdateSet;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.Sibling;
import io.quorate.wal.merge.VersionVector;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * All that is stored for one key, and the rules by which a write changes it. Concurrent writes commute, so replicas that apply the same
 * writes once each, in any causal order, hold the same cells and live tallies. Mutable, and used by one thread.
 *
 * <p>A write removes the cells that it observed and adds cells under its own dot. That makes values a register with dotted version vectors
 * (Preguiça et al., 2010), and sets and maps observed-remove types (Shapiro et al., 2011). Under causal delivery they need no tombstones.
 *
 * <pre>
 * record     u8 version 1, origins, cells, tallies, tombstone (a list of at most one cell)
 * cell       u8 type, name, value, dot, u64 stamp
 * tally      dot, u64 stamp, total, floor sequence, floor, the vector of its deletions
 * dot        index in origins, sequence
 * </pre>
 */
final class KeyRecord {
    private static final DataType[] TYPES = DataType.values();

    /** The heap that a cell takes besides its content. */
    private static final int BYTES_PER_CELL = 128;

    private final Cells cells;
    /** In the order of their origins. */
    private final List<Tally> tallies;
    /** Under last writer wins, holds the winning write if that is a deletion. */
    private final List<Cell> tombstone;

    /** Computed on demand, and negative until then. */
    private long highestStamp = -1;

    /** By how much a write changes the number of cells of one type, and the bytes of all cells. */
    record Change(int cells, long bytes) {}

    private KeyRecord(List<Cell> cells, List<Tally> tallies, List<Cell> tombstone) {
        this.cells = new Cells(cells);
        this.tallies = tallies;
        this.tombstone = tombstone;
    }

    static KeyRecord empty() {
        return new KeyRecord(new ArrayList<>(1), new ArrayList<>(), new ArrayList<>());
    }

    static KeyRecord read(KeyView view, Bytes row) {
        return view.get(row).map(KeyRecord::decode).orElseGet(KeyRecord::empty);
    }

    /**
     * Applies a write.
     *
     * @param seen with the earlier writes of the dot's origin, the write's causal past
     * @return whether the write left a tombstone
     */
    boolean apply(Effect effect, Dot dot, VersionVector seen, boolean lastWriterWins) {
        MergeCommand command = effect.command();
        Predicate<Dot> past = pastOf(dot, seen);
        boolean buried = Effect.clears(command, DataType.COUNTER)
                && resetCounter(effect, dot, Effect.contextOf(command).isEmpty());
        Predicate<Dot> observed = observedBy(command, past);
        visitAffected(
                command,
                observed,
                range -> range.removeIf(cell -> !(lastWriterWins && cell.type() == DataType.VALUE)
                        && removes(command, cell)
                        && observed.test(cell.dot())));
        cells.add(addedBy(command, dot, effect.stamp()));
        if (command instanceof Increment increment) {
            increment(dot, effect.stamp(), increment.delta(), past);
        } else if (command instanceof Restore restore) {
            restore.state().counter().ifPresent(value -> increment(dot, effect.stamp(), value, past));
        }
        if (lastWriterWins && Effect.clears(command, DataType.VALUE)) {
            buried |= keepLastWriter(dot, effect.stamp());
        }
        highestStamp = -1;
        return buried;
    }

    /** Returns what {@link #apply} would do for an update of a set or map, or for a put that keeps siblings. It changes nothing. */
    Change changeBy(Effect effect, Dot dot, VersionVector seen, DataType type) {
        Predicate<Dot> observed = observedBy(effect.command(), pastOf(dot, seen));
        List<Cell> removed = new ArrayList<>();
        visitAffected(
                effect.command(),
                observed,
                range -> range.cells().stream()
                        .filter(cell -> removes(effect.command(), cell) && observed.test(cell.dot()))
                        .forEach(removed::add));
        List<Cell> added = addedBy(effect.command(), dot, effect.stamp());
        return new Change(
                added.size()
                        - (int) removed.stream()
                                .filter(cell -> cell.type() == type)
                                .count(),
                Cells.bytesOf(added) - Cells.bytesOf(removed));
    }

    /** Returns whether a command may take time in proportion to the record, even after that is decoded. */
    static boolean isScannedBy(MergeCommand command) {
        if (command instanceof UpdateSet set) {
            return set.add().size() + set.remove().size() > Cells.FEW;
        }
        if (command instanceof UpdateMap map) {
            return map.put().size() + map.remove().size() > Cells.FEW;
        }
        return !(command instanceof Increment);
    }

    /** Visits, once each, the cells that a command might remove. */
    private void visitAffected(MergeCommand command, Predicate<Dot> observed, Consumer<Cells.Range> visitor) {
        if (isScannedBy(command)) {
            if (cells.mayHoldAnyOf(observed)) {
                visitor.accept(cells.everything());
            }
        } else if (command instanceof UpdateSet set) {
            union(set.add(), set.remove()).forEach(name -> visitor.accept(cells.of(DataType.SET, name)));
        } else if (command instanceof UpdateMap map) {
            union(map.put().keySet(), map.remove()).forEach(name -> visitor.accept(cells.of(DataType.MAP, name)));
        }
    }

    private static Set<Bytes> union(Collection<Bytes> some, Collection<Bytes> others) {
        Set<Bytes> all = new TreeSet<>(some);
        all.addAll(others);
        return all;
    }

    private static Predicate<Dot> pastOf(Dot dot, VersionVector seen) {
        return other -> other.origin().equals(dot.origin()) ? other.sequence() <= dot.sequence() : seen.covers(other);
    }

    private static Predicate<Dot> observedBy(MergeCommand command, Predicate<Dot> past) {
        Optional<VersionVector> context = Effect.contextOf(command);
        return context.isPresent() ? context.get()::covers : past;
    }

    private static boolean removes(MergeCommand command, Cell cell) {
        if (command instanceof UpdateSet set) {
            return cell.type() == DataType.SET && (holds(set.add(), cell) || holds(set.remove(), cell));
        }
        if (command instanceof UpdateMap map) {
            return cell.type() == DataType.MAP && (map.put().containsKey(cell.name()) || holds(map.remove(), cell));
        }
        return Effect.clears(command, cell.type());
    }

    private static boolean holds(List<Bytes> sorted, Cell cell) {
        return Collections.binarySearch(sorted, cell.name()) >= 0;
    }

    private static List<Cell> addedBy(MergeCommand command, Dot dot, long stamp) {
        return switch (command) {
            case Put put -> List.of(new Cell(DataType.VALUE, Bytes.EMPTY, put.value(), dot, stamp));
            case UpdateSet set -> members(set.add(), Map.of(), dot, stamp);
            case UpdateMap map -> members(List.of(), map.put(), dot, stamp);
            case Restore restore -> {
                KeyState state = restore.state();
                List<Cell> added = members(state.set(), state.map(), dot, stamp);
                state.values()
                        .forEach(value -> added.add(new Cell(DataType.VALUE, Bytes.EMPTY, value.value(), dot, stamp)));
                yield added;
            }
            case Delete _, Keep _, Increment _ -> List.of();
        };
    }

    private static List<Cell> members(Collection<Bytes> elements, Map<Bytes, Bytes> fields, Dot dot, long stamp) {
        List<Cell> members = new ArrayList<>();
        elements.forEach(element -> members.add(new Cell(DataType.SET, element, Bytes.EMPTY, dot, stamp)));
        fields.forEach((name, value) -> members.add(new Cell(DataType.MAP, name, value, dot, stamp)));
        return members;
    }

    private boolean keepLastWriter(Dot dot, long stamp) {
        Cell deletion = new Cell(DataType.VALUE, Bytes.EMPTY, Bytes.EMPTY, dot, stamp);
        Cell best = tombstone.isEmpty() || Cell.NEWEST_FIRST.compare(deletion, tombstone.get(0)) < 0
                ? deletion
                : tombstone.get(0);
        boolean isValue = false;
        Cells.Range values = cells.of(DataType.VALUE);
        for (Cell cell : values.cells()) {
            if (Cell.NEWEST_FIRST.compare(cell, best) <= 0) {
                best = cell;
                isValue = true;
            }
        }
        Cell winner = best;
        values.removeIf(cell -> cell != winner);
        tombstone.clear();
        if (!isValue) {
            tombstone.add(winner);
        }
        return winner == deletion;
    }

    private void increment(Dot dot, long stamp, long delta, Predicate<Dot> past) {
        int at = 0;
        while (at < tallies.size() && tallies.get(at).dot().origin().compareTo(dot.origin()) < 0) {
            at++;
        }
        if (at < tallies.size() && tallies.get(at).dot().origin().equals(dot.origin())) {
            tallies.set(at, tallies.get(at).add(dot, stamp, delta, past));
        } else {
            tallies.add(at, Tally.begin(dot, stamp, delta));
        }
    }

    /** A write without a context also deletes its origin's increments that were logged, but not yet applied, when it was prepared. */
    private boolean resetCounter(Effect effect, Dot dot, boolean includingOwn) {
        boolean buried = false;
        for (int i = 0; i < tallies.size(); i++) {
            Tally tally = tallies.get(i);
            for (Effect.Reset reset : effect.resets()) {
                if (reset.dot().origin().equals(tally.dot().origin())) {
                    tally = tally.reset(reset, dot);
                }
            }
            if (includingOwn && tally.dot().origin().equals(dot.origin())) {
                tally = tally.reset(new Effect.Reset(tally.dot(), tally.total()), dot);
            }
            tallies.set(i, tally);
            buried |= !tally.isLive();
        }
        return buried;
    }

    /** Returns what a write that has observed these dots must carry to delete the counter. */
    List<Effect.Reset> resets(VersionVector observed) {
        return tallies.stream()
                .filter(tally -> tally.isLive() && observed.covers(tally.dot()))
                .map(tally -> new Effect.Reset(tally.dot(), tally.total()))
                .toList();
    }

    /** Returns whether an applied increment is still part of the counter. */
    boolean counts(Dot increment) {
        return tallies.stream()
                .anyMatch(tally -> tally.dot().origin().equals(increment.origin())
                        && tally.floorSequence() < increment.sequence());
    }

    /** Drops the tombstones of the given writes, and returns whether there were any. */
    boolean collect(Predicate<Dot> stable) {
        highestStamp = -1;
        return tombstone.removeIf(cell -> stable.test(cell.dot()))
                | tallies.removeIf(tally -> tally.isDeletedIn(stable));
    }

    /** Returns the winning deletion under last writer wins. */
    Optional<Cell> tombstone() {
        return tombstone.stream().findFirst();
    }

    /** Returns the plain value that a write stored, if it is still there. */
    Optional<Bytes> valueOf(Dot write) {
        return cells.of(DataType.VALUE).cells().stream()
                .filter(cell -> cell.dot().equals(write))
                .map(Cell::value)
                .findFirst();
    }

    /** Returns the stamp that a write must exceed to win, or 0. */
    long highestStamp() {
        if (highestStamp < 0) {
            highestStamp = Stream.concat(cells.all().stream(), tombstone.stream())
                    .mapToLong(Cell::stamp)
                    .max()
                    .orElse(0);
        }
        return highestStamp;
    }

    boolean isEmpty() {
        return cells.size() == 0 && tallies.isEmpty() && tombstone.isEmpty();
    }

    boolean exists() {
        return cells.size() > 0 || hasCounter();
    }

    boolean hasCounter() {
        return !tallies.isEmpty() && tallies.stream().anyMatch(Tally::isLive);
    }

    boolean hasOnlyValues() {
        return tallies.isEmpty() && (cells.size() == 0 || cells.typeAt(cells.size() - 1) == DataType.VALUE);
    }

    boolean inConflict() {
        if (cells.size() == 0) {
            return false;
        }
        return hasCounter()
                || cells.typeAt(0) != cells.typeAt(cells.size() - 1)
                || cells.size() > 1 && cells.typeAt(1) == DataType.VALUE;
    }

    int count(DataType type) {
        return type == DataType.COUNTER
                ? hasCounter() ? 1 : 0
                : cells.of(type).cells().size();
    }

    List<DataType> types() {
        return Stream.of(TYPES).filter(type -> count(type) > 0).toList();
    }

    long counter() {
        return tallies.stream().mapToLong(Tally::value).sum();
    }

    /** Returns whether the sum of the origins' shares needs more than 64 bits. A deletion of some shares can cause that. */
    boolean sharesOverflow() {
        return tallies.size() > 1
                && tallies.stream()
                                .map(tally -> BigInteger.valueOf(tally.value()))
                                .reduce(BigInteger.ZERO, BigInteger::add)
                                .bitLength()
                        >= Long.SIZE;
    }

    long contentBytes() {
        return cells.contentBytes();
    }

    /** Estimates the heap that the record takes, in bytes. The time to decode or encode it is roughly proportional. */
    long weight() {
        return contentBytes() + (long) BYTES_PER_CELL * (cells.size() + tallies.size());
    }

    Optional<KeyState> state(Bytes key) {
        if (!exists()) {
            return Optional.empty();
        }
        List<Sibling> values = new ArrayList<>(1);
        SortedSet<Bytes> set = new TreeSet<>();
        SortedMap<Bytes, Bytes> map = new TreeMap<>();
        VersionVector context = VersionVector.EMPTY;
        long stamp = 0;
        for (Cell cell : cells.all()) {
            switch (cell.type()) {
                case VALUE -> values.add(new Sibling(cell.value(), cell.dot(), cell.stamp()));
                case SET -> set.add(cell.name());
                default -> map.putIfAbsent(cell.name(), cell.value());
            }
            context = context.with(cell.dot());
            stamp = Math.max(stamp, cell.stamp());
        }
        for (Tally tally : tallies) {
            if (tally.isLive()) {
                context = context.with(tally.dot());
                stamp = Math.max(stamp, tally.stamp());
            }
        }
        OptionalLong counter = hasCounter() ? OptionalLong.of(counter()) : OptionalLong.empty();
        return Optional.of(new KeyState(key, values, counter, set, map, context, stamp));
    }

    Bytes encode() {
        List<Origin> origins = new ArrayList<>(2);
        cells.all().forEach(cell -> addOrigin(origins, cell.dot()));
        tallies.forEach(tally -> addOrigin(origins, tally.dot()));
        tombstone.forEach(cell -> addOrigin(origins, cell.dot()));
        BiConsumer<Encoder, Cell> cellWriter = (out, cell) -> {
            out.u8(cell.type().ordinal()).bytes(cell.name()).bytes(cell.value());
            writeDot(out, origins, cell.dot()).u64(cell.stamp());
        };
        return new Encoder()
                .u8(Rows.VERSION)
                .list(origins, (out, origin) -> origin.writeTo(out))
                .list(cells.all(), cellWriter)
                .list(tallies, (out, tally) -> {
                    writeDot(out, origins, tally.dot()).u64(tally.stamp()).number(tally.total());
                    tally.deletedBy().writeTo(out.number(tally.floorSequence()).number(tally.floor()));
                })
                .list(tombstone, cellWriter)
                .toBytes();
    }

    static KeyRecord decode(Bytes stored) {
        return Decoder.decode("the stored state of a key", stored, in -> {
            Rows.checkVersion(in);
            List<Origin> origins = in.list(Origin::readFrom);
            return new KeyRecord(
                    in.list(from -> readCell(from, origins)),
                    in.list(from -> readTally(from, origins)),
                    in.list(from -> readCell(from, origins)));
        });
    }

    private static void addOrigin(List<Origin> origins, Dot dot) {
        if (!origins.contains(dot.origin())) {
            origins.add(dot.origin());
        }
    }

    private static Encoder writeDot(Encoder out, List<Origin> origins, Dot dot) {
        return out.number(origins.indexOf(dot.origin())).number(dot.sequence());
    }

    private static Dot readDot(Decoder in, List<Origin> origins) {
        int index = in.integer();
        if (index < 0 || index >= origins.size()) {
            throw in.corrupt("it names origin " + index + " of " + origins.size());
        }
        return new Dot(origins.get(index), in.counter());
    }

    private static Cell readCell(Decoder in, List<Origin> origins) {
        int type = in.u8();
        if (type >= TYPES.length || TYPES[type] == DataType.COUNTER) {
            throw in.corrupt("a cell has type " + type);
        }
        return new Cell(TYPES[type], in.bytes(), in.bytes(), readDot(in, origins), in.u64());
    }

    private static Tally readTally(Decoder in, List<Origin> origins) {
        return new Tally(
                readDot(in, origins), in.u64(), in.number(), in.counter(), in.number(), VersionVector.readFrom(in));
    }
}
