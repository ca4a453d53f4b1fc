package io.quorate.tables.wire;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The added fields that the JSON of a command has left out although it gives a later one. A tuple can only leave out its end, so these fields
 * are encoded as empty or zero, and a trailer after the command says that the caller did not mean to clear them. A log has such trailers from
 * feature level 14 on.
 *
 * <pre>
 * the command | fe | position and version of each field, as integers of a tuple | fe
 * </pre>
 *
 * No element of a tuple begins with {@code fe}.
 */
public record OmittedFields(List<Place> places) {
    public static final OmittedFields NONE = new OmittedFields(List.of());

    private static final byte MARK = (byte) 0xfe;
    private static final Bytes MARK_BYTES = Bytes.wrap(new byte[] {MARK});

    /**
     * Identifies a field without its name, which later builds may change. Fields of two records can have the same place, and then both count
     * as omitted.
     *
     * @param position within its record, from 0
     * @param version the one that has added it
     */
    public record Place(int position, int version) {
        private static final Comparator<Place> ORDER =
                Comparator.comparingInt(Place::position).thenComparingInt(Place::version);
    }

    /** A command without its trailer, and what that trailer says. */
    public record Split(Bytes command, OmittedFields omitted) {}

    public OmittedFields {
        places = places.isEmpty()
                ? List.of()
                : places.stream().distinct().sorted(Place.ORDER).toList();
    }

    public boolean has(int position, int version) {
        return Collections.binarySearch(places, new Place(position, version), Place.ORDER) >= 0;
    }

    /** Returns the command with this trailer, or as it is if no field is omitted. */
    public Bytes appendTo(Bytes command) {
        if (places.isEmpty()) {
            return command;
        }
        TupleWriter out = new TupleWriter().raw(command).raw(MARK_BYTES);
        places.forEach(place -> out.integer(place.position()).integer(place.version()));
        return out.raw(MARK_BYTES).toBytes();
    }

    /** Returns a reader of a request's name and fields, which ends before the trailer. */
    public static TupleReader readerOf(Bytes request) {
        return new TupleReader(split(request).command());
    }

    /** Splits a logged command. Below level 14 a trailer stays in it and makes it malformed, as it does for release 0.9. */
    public static Split split(Bytes command, int featureLevel) {
        return featureLevel >= VersionSupport.SAFE_DEFAULTS ? split(command) : new Split(command, NONE);
    }

    /** Returns any bytes unchanged unless they are a tuple with a well-formed trailer. */
    public static Split split(Bytes command) {
        int last = command.length() - 1;
        if (last < 0 || command.at(last) != MARK) {
            return new Split(command, NONE);
        }
        try {
            TupleReader fields = new TupleReader(command);
            while (fields.hasNext() && command.at(fields.position()) != MARK) {
                fields.skip();
            }
            int start = fields.position();
            return start >= last - 1
                    ? new Split(command, NONE)
                    : new Split(command.slice(0, start), read(command.slice(start + 1, last - start - 1)));
        } catch (CodecException malformed) { // The decoder of the command reports that.
            return new Split(command, NONE);
        }
    }

    private static OmittedFields read(Bytes trailer) {
        TupleReader in = new TupleReader(trailer);
        List<Place> places = new ArrayList<>();
        while (in.hasNext()) {
            places.add(new Place((int) in.integer(0, Integer.MAX_VALUE), (int) in.integer(1, Integer.MAX_VALUE)));
        }
        return new OmittedFields(places);
    }
}
