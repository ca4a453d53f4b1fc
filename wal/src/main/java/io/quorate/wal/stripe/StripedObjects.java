package io.quorate.wal.stripe;

import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.StripeCommand.Begin;
import io.quorate.wal.stripe.StripeCommand.Delete;
import io.quorate.wal.stripe.StripeCommand.Expire;
import io.quorate.wal.stripe.StripeCommand.Move;
import io.quorate.wal.stripe.StripeCommand.Publish;
import io.quorate.wal.stripe.StripeCommand.Settle;
import io.quorate.wal.stripe.StripeCommand.Tier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The striped objects of a shard, as a function of its committed log: which there are, and where their chunks lie. An object is visible
 * from the entry that publishes it on, whole, and to nobody before.
 *
 * <p>Chunks are written only to places that an entry has named before. So whoever lists the chunks that lie on a node, and asks for the
 * objects afterwards, may remove what no object has: nobody will ever want it.
 *
 * <p>Not thread-safe: owned by the thread that applies.
 */
public final class StripedObjects {
    /** Of one shard, with drafts. */
    public static final int MOST = 100_000;

    /** Under what the policy is stored: no object has this name. */
    public static final String TIERING = "";

    private final Map<String, StripedObject> published = new TreeMap<>();
    private final Map<String, Draft> drafts = new TreeMap<>();
    private final Set<String> changed = new HashSet<>();
    private Optional<TierPolicy> tiering = Optional.empty();
    /** Last entries of segments that lie in stripes, by their first ones. */
    private final NavigableMap<Long, Long> cold = new TreeMap<>();
    /** As {@link #list} gave it last; null since a change. */
    private Listing listing;

    /**
     * All objects at one position of the log, each in the order of names.
     *
     * @param published what can be read
     * @param drafts what is being written
     * @param tiering when segments of the committed log become objects, too
     */
    public record Listing(List<StripedObject> published, List<Draft> drafts, Optional<TierPolicy> tiering) {
        /** None. */
        public static final Listing EMPTY = new Listing(List.of(), List.of(), Optional.empty());

        public Listing {
            published = List.copyOf(published);
            drafts = List.copyOf(drafts);
            Objects.requireNonNull(tiering, "tiering");
        }

        /** The form that {@link #decode} reads. */
        public Bytes encode() {
            return BinaryForm.write(out -> {
                out.writeInt(published.size());
                for (StripedObject object : published) {
                    BinaryForm.writeObject(object, out);
                }
                out.writeInt(drafts.size());
                for (Draft draft : drafts) {
                    BinaryForm.writeDraft(draft, out);
                }
                BinaryForm.writePolicy(tiering, out);
            });
        }

        /** @throws io.quorate.wal.log.CorruptFormatException if it is none, or of a newer build */
        public static Listing decode(Bytes bytes) {
            return BinaryForm.read("list of striped objects", bytes, in -> {
                List<StripedObject> published = new ArrayList<>();
                for (int left = in.readInt(); left > 0; left--) {
                    published.add(BinaryForm.readObject(in));
                }
                List<Draft> drafts = new ArrayList<>();
                for (int left = in.readInt(); left > 0; left--) {
                    drafts.add(BinaryForm.readDraft(in));
                }
                return new Listing(published, drafts, BinaryForm.readPolicy(in));
            });
        }

        /** Not a draft. */
        public Optional<StripedObject> find(String name) {
            int from = 0;
            int to = published.size();
            while (from < to) {
                int middle = (from + to) >>> 1;
                int order = published.get(middle).name().compareTo(name);
                if (order == 0) {
                    return Optional.of(published.get(middle));
                }
                from = order < 0 ? middle + 1 : from;
                to = order < 0 ? to : middle;
            }
            return Optional.empty();
        }
    }

    /** What there is now. */
    public Listing list() {
        if (listing == null) {
            listing = new Listing(List.copyOf(published.values()), List.copyOf(drafts.values()), tiering);
        }
        return listing;
    }

    /**
     * Carries out an entry of kind {@code STRIPE}.
     *
     * @throws io.quorate.wal.log.CorruptFormatException if the payload is of an unknown format: other builds may know it
     */
    public ApplyResult apply(LogEntry entry) {
        StripeCommand command = StripeCommand.decode(entry.payload());
        switch (command) {
            case Begin begin -> {
                return begin(begin, entry);
            }
            case Publish publish -> {
                return publish(publish);
            }
            case Delete delete -> {
                return delete(delete);
            }
            case Expire expire -> {
                return expire(expire, entry.timestampMillis());
            }
            case Tier tier -> {
                if (tier.policy().filter(policy -> isBare(policy.form())).isPresent()) {
                    return noRedundancy();
                }
                tiering = tier.policy();
                return changed(TIERING);
            }
            case Move move -> {
                return move(move, entry.lsn());
            }
            case Settle settle -> {
                return settle(settle);
            }
        }
    }

    private ApplyResult begin(Begin command, LogEntry entry) {
        if (!replaces(command.name(), command.replaces())) {
            return otherThere(command.name());
        }
        if (command.name().startsWith(ColdSegment.PREFIX) && isBare(command.form())) {
            return noRedundancy();
        }
        if (published.size() + drafts.size() >= MOST) {
            return ApplyResult.refusal("the shard has " + MOST + " striped objects, which is the most it may");
        }
        StripedObject object;
        try {
            object = StripedObject.begun(command.name(), entry.lsn(), command.form(), command.nodes());
        } catch (IllegalArgumentException e) {
            return ApplyResult.refusal(e.getMessage());
        }
        drafts.put(
                command.name(), new Draft(object, command.replaces(), entry.timestampMillis() + command.lifeMillis()));
        return changed(command.name());
    }

    private static boolean isBare(StripeForm form) {
        return form.redundancy().failuresSurvived() == 0;
    }

    private static ApplyResult noRedundancy() {
        return ApplyResult.refusal("log that readers need is not kept without redundancy");
    }

    private boolean replaces(String name, Lsn version) {
        StripedObject there = published.get(name);
        return version.equals(there == null ? Lsn.ZERO : there.version());
    }

    private ApplyResult otherThere(String name) {
        StripedObject there = published.get(name);
        return ApplyResult.refusal(
                there == null
                        ? "object " + name + " is gone: what was to take its place cannot"
                        : "there is an object " + name + " already, of version " + there.version());
    }

    private ApplyResult publish(Publish command) {
        StripedObject there = published.get(command.name());
        if (there != null && there.version().equals(command.version())) {
            return ApplyResult.OK; // repeated
        }
        Draft draft = drafts.get(command.name());
        if (draft == null || !draft.object().version().equals(command.version())) {
            return ApplyResult.refusal("version " + command.version() + " of object " + command.name()
                    + " is not being written any more: another writer began it anew, it was given up or took too long");
        }
        if (!replaces(command.name(), draft.replaces())) {
            return otherThere(command.name());
        }
        boolean sameContent = there == null || there.length() == command.length() && there.crc32c() == command.crc32c();
        if (!sameContent && ColdSegment.of(command.name()).isPresent()) {
            return ApplyResult.refusal(
                    command.name() + " is a part of the log: it may take another form, and no other content");
        }
        Redundancy redundancy = draft.object().form().redundancy();
        if (command.held().size() < redundancy.chunksToAcknowledge()) {
            return ApplyResult.refusal("object " + command.name() + " is durable on "
                    + command.held().size() + " nodes; " + redundancy + " needs " + redundancy.chunksToAcknowledge()
                    + " at least");
        }
        drafts.remove(command.name());
        publish(draft.object().written(command.held(), command.length(), command.crc32c()));
        return changed(command.name());
    }

    private void publish(StripedObject object) {
        published.put(object.name(), object);
        ColdSegment.of(object.name())
                .ifPresent(segment ->
                        cold.put(segment.first().value(), segment.last().value()));
    }

    /** The first entry from one on that is in no object: all before it may be read from stripes. */
    public Lsn firstNotCold(Lsn from) {
        long next = from.value();
        Map.Entry<Long, Long> segment = cold.floorEntry(next);
        while (segment != null && segment.getValue() >= next) {
            next = segment.getValue() + 1;
            segment = cold.floorEntry(next);
        }
        return new Lsn(next);
    }

    private ApplyResult delete(Delete command) {
        Draft draft = drafts.get(command.name());
        if (draft != null && draft.object().version().equals(command.version())) {
            drafts.remove(command.name());
            return changed(command.name());
        }
        if (!command.version().equals(Lsn.ZERO) && replaces(command.name(), command.version())) {
            published.remove(command.name());
            ColdSegment.of(command.name())
                    .ifPresent(segment -> cold.remove(segment.first().value()));
            return changed(command.name());
        }
        return ApplyResult.OK; // repeated
    }

    private ApplyResult expire(Expire command, long nowMillis) {
        Draft draft = drafts.get(command.name());
        boolean over = draft != null
                && draft.object().version().equals(command.version())
                && draft.expiresMillis() <= nowMillis;
        return over ? delete(new Delete(command.name(), command.version())) : ApplyResult.OK;
    }

    private ApplyResult move(Move command, Lsn now) {
        Optional<StripedObject> object = find(command.name(), command.version(), command.seat());
        if (object.isEmpty()) {
            return gone(command);
        }
        StripedObject there = object.get();
        Seat seat = there.seats().get(command.seat());
        boolean elsewhere = !command.node().equals(seat.place().node())
                && seat.next()
                        .filter(next -> next.node().equals(command.node()))
                        .isEmpty();
        if (elsewhere && there.nodes().contains(command.node())) {
            return ApplyResult.refusal("node " + command.node() + " holds another chunk of object " + command.name());
        }
        return put(there, command.seat(), seat.movingTo(new Place(command.node(), now)));
    }

    private ApplyResult settle(Settle command) {
        Optional<StripedObject> object = find(command.name(), command.version(), command.seat());
        if (object.isEmpty()) {
            return gone(command);
        }
        Seat seat = object.get().seats().get(command.seat());
        if (seat.held() && seat.place().epoch().equals(command.epoch())) { // repeated, or they are to stay
            return seat.next().isEmpty()
                    ? ApplyResult.OK
                    : put(object.get(), command.seat(), new Seat(seat.place(), true, Optional.empty()));
        }
        Optional<Place> next = seat.next().filter(place -> place.epoch().equals(command.epoch()));
        return next.isPresent()
                ? put(object.get(), command.seat(), new Seat(next.get(), true, Optional.empty()))
                : ApplyResult.refusal("the chunks of object " + command.name() + " that were written in epoch "
                        + command.epoch() + " do not count: others are being written in their place");
    }

    private Optional<StripedObject> find(String name, Lsn version, int seat) {
        return Optional.ofNullable(published.get(name))
                .filter(object -> object.version().equals(version))
                .filter(object -> seat >= 0 && seat < object.seats().size());
    }

    private static ApplyResult gone(StripeCommand command) {
        return ApplyResult.refusal("there is no such chunk of object " + command.name() + " any more");
    }

    private ApplyResult put(StripedObject object, int seat, Seat changed) {
        List<Seat> seats = new ArrayList<>(object.seats());
        seats.set(seat, changed);
        published.put(object.name(), object.withSeats(seats));
        return changed(object.name());
    }

    private ApplyResult changed(String name) {
        changed.add(name);
        listing = null;
        return ApplyResult.OK;
    }

    /** Ends them all: the log follows another one from now on, whose objects are its own. */
    public void end() {
        published.keySet().forEach(this::changed);
        drafts.keySet().forEach(this::changed);
        published.clear();
        drafts.clear();
        cold.clear();
        if (tiering.isPresent()) {
            tiering = Optional.empty();
            changed(TIERING);
        }
    }

    /** What is to be stored with the state since the last call, by name; empty for a name that is not stored any more. */
    public Map<String, Optional<Bytes>> drainChanges() {
        Map<String, Optional<Bytes>> changes = new HashMap<>();
        changed.forEach(name -> changes.put(name, stored(name)));
        changed.clear();
        return changes;
    }

    private Optional<Bytes> stored(String name) {
        if (name.equals(TIERING)) {
            return tiering.map(policy -> BinaryForm.write(out -> BinaryForm.writePolicy(tiering, out)));
        }
        Optional<StripedObject> object = Optional.ofNullable(published.get(name));
        Optional<Draft> draft = Optional.ofNullable(drafts.get(name));
        if (object.isEmpty() && draft.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(BinaryForm.write(out -> {
            out.writeBoolean(object.isPresent());
            if (object.isPresent()) {
                BinaryForm.writeObject(object.get(), out);
            }
            out.writeBoolean(draft.isPresent());
            if (draft.isPresent()) {
                BinaryForm.writeDraft(draft.get(), out);
            }
        }));
    }

    /**
     * Takes what {@link #drainChanges} gave for a name.
     *
     * @param name of an object, or {@link #TIERING}
     * @throws io.quorate.wal.log.CorruptFormatException if it is not intact, or of a newer build
     */
    public void load(String name, Bytes stored) {
        listing = null;
        if (name.equals(TIERING)) {
            tiering = BinaryForm.read("policy for the committed log", stored, BinaryForm::readPolicy);
            return;
        }
        BinaryForm.read("striped object", stored, in -> {
            if (in.readBoolean()) {
                publish(BinaryForm.readObject(in));
            }
            if (in.readBoolean()) {
                Draft draft = BinaryForm.readDraft(in);
                drafts.put(draft.object().name(), draft);
            }
            return stored;
        });
    }
}
