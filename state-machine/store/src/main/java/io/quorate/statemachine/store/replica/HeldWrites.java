package io.quorate.statemachine.store.replica;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a closed Raft or Paxos replica holds, in a form that a live replica's {@link LogChain} can prove to be covered. It includes the
 * writes that were not known to be committed, because a client may have had an answer to them. {@link HeldWritesReader} makes it.
 *
 * <p>A leader proposes one batch for each index. So a chain that has a replica's last batch has all that the replica holds before it,
 * even in its damaged parts.
 *
 * @param chains the checksums of parts of its log; each ends with a batch
 * @param shares the last entry of each epoch of which it has only a coded share
 * @param checkpoint the position of its newest checkpoint, damaged or not
 * @param hidden the end of damage after all of these, which may hide a write. Its epoch is -1 unless it is a single entry
 */
public record HeldWrites(
        List<LogChain> chains, List<Place> shares, Optional<Place> checkpoint, Optional<Place> hidden) {

    /** A position in an engine's log. */
    public record Place(long epoch, long index) {
        private static void write(Encoder out, Place place) {
            out.number(place.epoch).number(place.index);
        }

        private static Place read(Decoder in) {
            return new Place(in.number(), in.number());
        }
    }

    /** The result of a comparison with a live replica. Later constants weigh more. */
    public enum Coverage {
        COVERED("the shard has all its writes"),
        /** The positions fit, but no checksum can be compared, because one of the two chains began too late. */
        UNCHECKED("the checksums of its last writes cannot be compared with the shard's"),
        BEHIND("no member has confirmed that it has all its writes"),
        TOO_OLD("its writes are older than the shard's checksums"),
        HIDDEN("damage hides the end of its log"),
        LACKING("it has writes that the shard lacks");

        private final String text;

        Coverage(String text) {
            this.text = text;
        }

        /** Returns a clause about the closed replica. */
        public String describe() {
            return text;
        }
    }

    public HeldWrites {
        chains = List.copyOf(chains);
        shares = List.copyOf(shares);
    }

    /** Adds a chain of entries that the replica has applied, which also accounts for damage to them. */
    public HeldWrites with(LogChain applied) {
        Stream<LogChain> upToLastBatch =
                applied.newest().map(run -> new LogChain(applied.after(), run.last(), applied.runs())).stream();
        return new HeldWrites(
                Stream.concat(upToLastBatch, chains.stream()).toList(),
                shares,
                checkpoint,
                hidden.filter(damage -> damage.index > applied.through()));
    }

    /** Compares it with the chain of a live replica of the same group. */
    public Coverage coverageBy(LogChain live) {
        if (chains.stream().anyMatch(live::contradicts)) {
            return Coverage.LACKING;
        }
        List<Place> batches = Stream.concat(
                        chains.stream()
                                .flatMap(chain -> chain.newest().stream())
                                .map(run -> new Place(run.epoch(), run.last())),
                        shares.stream())
                .toList();
        long last = batches.stream().mapToLong(Place::index).max().orElse(-1);
        return Stream.of(
                        batches.stream()
                                .filter(batch -> batch.index == last || batch.index > live.after())
                                .map(batch -> ofBatch(batch, live)),
                        checkpoint.stream().map(position -> ofCheckpoint(position, live)),
                        hidden.stream().map(damage -> ofHidden(damage, live)))
                .flatMap(found -> found)
                .max(Coverage::compareTo)
                .orElse(Coverage.COVERED);
    }

    private Coverage ofBatch(Place batch, LogChain live) {
        if (batch.index > live.through()) {
            return Coverage.BEHIND;
        }
        if (batch.index <= live.after()) {
            return live.runs().size() < StoredChain.MAX_RUNS ? Coverage.UNCHECKED : Coverage.TOO_OLD;
        }
        return live.runs().stream()
                .filter(run -> run.epoch() == batch.epoch && run.first() <= batch.index && batch.index <= run.last())
                .map(run -> hasSameLeaderAs(run) ? Coverage.COVERED : Coverage.UNCHECKED)
                .findFirst()
                .orElse(Coverage.LACKING);
    }

    /** Both sides of a fork may use the same epoch, so only a batch that both have shows that the leader was the same. */
    private boolean hasSameLeaderAs(LogRun live) {
        return chains.stream()
                .flatMap(chain -> chain.runs().stream())
                .anyMatch(own ->
                        own.epoch() == live.epoch() && (own.first() == live.first() || own.last() == live.last()));
    }

    /** A checkpoint may end with an entry of the engine's own, of which a chain knows only where it cannot be. */
    private static Coverage ofCheckpoint(Place position, LogChain live) {
        if (live.runs().stream()
                .anyMatch(run -> run.epoch() > position.epoch && run.first() <= position.index
                        || run.epoch() < position.epoch && run.last() >= position.index)) {
            return Coverage.LACKING;
        }
        return position.index > live.through() ? Coverage.BEHIND : Coverage.COVERED;
    }

    /** A single entry is the next one of the same leader, or else the first one of a new leader, which is no write. */
    private Coverage ofHidden(Place damage, LogChain live) {
        return damage.epoch >= 0 && ofBatch(damage, live) == Coverage.COVERED ? Coverage.COVERED : Coverage.HIDDEN;
    }

    /** Writes the components in their order, each as a list. */
    public Encoder write(Encoder out) {
        return out.list(chains, LogChain::write)
                .list(shares, Place::write)
                .list(checkpoint.stream().toList(), Place::write)
                .list(hidden.stream().toList(), Place::write);
    }

    /** Reads what {@link #write} wrote. */
    public static HeldWrites read(Decoder in) {
        return new HeldWrites(
                in.list(LogChain::read),
                in.list(Place::read),
                in.list(Place::read).stream().findFirst(),
                in.list(Place::read).stream().findFirst());
    }
}
