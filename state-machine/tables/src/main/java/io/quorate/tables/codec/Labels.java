package io.quorate.tables.codec;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a build knows about the records and sealed interfaces of a shape beyond the shape itself. Nothing of it is stored. Two classes may have
 * equal shapes, so a label belongs to one instance of a shape. Immutable.
 */
public final class Labels {
    /** Knows no name, and no added field. */
    public static final Labels NONE = new Labels(Map.of());

    static final Label BLANK = new Label("", List.of());

    /**
     * Describes one record or sealed interface.
     *
     * @param name that of its class, or empty if that does not identify it
     * @param versions for each field, the version that has added it, or 0 if every caller knows it
     */
    public record Label(String name, List<Integer> versions) {}

    private final Map<Shape, Label> labels;

    private Labels(Map<Shape, Label> labels) {
        this.labels = labels;
    }

    /** @param labels those of {@link TupleCodec#labels} for an equal shape, or none */
    public static Labels of(Shape shape, List<Label> labels) {
        return NONE.and(shape, labels);
    }

    /** Returns these labels together with those of a further shape. */
    public Labels and(Shape shape, List<Label> further) {
        if (further.isEmpty()) {
            return this;
        }
        List<Shape> parts = labelled(shape).toList();
        if (parts.size() != further.size()) {
            throw new CodecException(further.size() + " labels do not fit " + parts.size() + " records");
        }
        Map<Shape, Label> all = new IdentityHashMap<>(labels);
        for (int i = 0; i < parts.size(); i++) {
            all.put(parts.get(i), further.get(i));
        }
        return new Labels(all);
    }

    /** Returns the records and sealed interfaces of a shape, each before its own parts. */
    static Stream<Shape> labelled(Shape shape) {
        Stream<Shape> parts = Stream.concat(
                ShapeFormat.elements(shape).stream(),
                ShapeFormat.members(shape).stream().map(Shape.Field::shape));
        return Stream.concat(
                Stream.of(shape).filter(own -> own instanceof Shape.RecordOf || own instanceof Shape.OneOf),
                parts.flatMap(Labels::labelled));
    }

    /** Returns {@link Label#name}. */
    public String name(Shape shape) {
        return labels.getOrDefault(shape, BLANK).name();
    }

    /** Returns the version that has added a field, or 0 if every caller knows it. */
    public int addedIn(Shape.RecordOf record, int field) {
        List<Integer> versions = labels.getOrDefault(record, BLANK).versions();
        return field < versions.size() ? versions.get(field) : 0;
    }
}
