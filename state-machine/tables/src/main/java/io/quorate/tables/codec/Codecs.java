package io.quorate.tables.codec;

import io.quorate.tables.codec.RecordElement.Mode;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds codecs for classes as one version of an application knows them. Building uses reflection, so keep the results. A class that cannot
 * be stored causes an {@link IllegalArgumentException} that names it. Immutable.
 */
public final class Codecs {
    /** Knows every field, constant and record, and refuses input that has more. */
    public static final Codecs NEWEST =
            new Codecs(Map.of(), List.of(), Integer.MAX_VALUE, Integer.MAX_VALUE, Mode.STRICT);

    /** A field of a record, a constant of an enum, or a permitted record of a sealed interface. */
    private record Member(Class<?> owner, String name) {}

    private final Map<Member, Integer> additions;
    private final List<FieldRename> renames;
    private final int version;
    /** The version whose names the fields have. */
    private final int names;

    private final Mode mode;

    private Codecs(Map<Member, Integer> additions, List<FieldRename> renames, int version, int names, Mode mode) {
        this.additions = additions;
        this.renames = renames;
        this.version = version;
        this.names = names;
        this.mode = mode;
    }

    /** Declares the version that added fields to a record, constants to an enum, or records, by simple name, to a sealed interface. */
    public Codecs added(int since, Class<?> type, String... members) {
        Map<Member, Integer> more = new HashMap<>(additions);
        for (String name : members) {
            positionOf(type, name);
            more.put(new Member(type, name), since);
        }
        return new Codecs(more, renames, version, names, mode);
    }

    /** Declares the version that renamed a field. Call this in the order of the versions, and then {@link #checkRenames}. */
    public Codecs renamed(int since, Class<?> record, String from, String to) {
        componentsOf(record);
        List<FieldRename> more = new ArrayList<>(renames);
        more.add(new FieldRename(since, record, from, to));
        return new Codecs(additions, more, version, names, mode);
    }

    /** @throws IllegalArgumentException unless the renames lead to the fields that the classes have */
    public void checkRenames() {
        renames.stream()
                .map(FieldRename::type)
                .distinct()
                .forEach(type -> FieldRename.check(renames, type, this::since));
    }

    public boolean hasRenamesUpTo(int applyVersion) {
        return renames.stream().anyMatch(rename -> rename.version() <= applyVersion);
    }

    /** Keeps the fields and their bytes, but gives them the names of another version. */
    public Codecs namedAt(int applyVersion) {
        return new Codecs(additions, renames, version, applyVersion, mode);
    }

    /** Translates the names that fields have in their class to those of these codecs. */
    public List<String> namesOf(Class<?> record, List<String> fields) {
        return fields.stream().map(field -> nameOf(record, field)).toList();
    }

    /** Returns the first name of a field that has this name in these codecs. */
    public String firstName(Class<?> record, String field) {
        return renames.isEmpty()
                ? field
                : FieldRename.nameAt(
                        renames.stream()
                                .filter(rename -> rename.version() <= names)
                                .toList(),
                        record,
                        field,
                        0);
    }

    private String nameOf(Class<?> record, String field) {
        return FieldRename.nameAt(renames, record, field, names);
    }

    private int since(Class<?> owner, String name) {
        return additions.getOrDefault(new Member(owner, name), 0);
    }

    /**
     * Has the shapes, bytes and messages of a build that knows nothing later than {@code applyVersion}. Later fields are dropped from what
     * is written and are zero in what is read. Input that has them is refused, as are later constants and records.
     */
    public Codecs at(int applyVersion) {
        return new Codecs(additions, renames, applyVersion, applyVersion, mode);
    }

    /** Skips unknown trailing fields, as a client must when the shard is newer. */
    public Codecs lenient() {
        return new Codecs(additions, renames, version, names, Mode.LENIENT);
    }

    public <T> TupleCodec<T> of(Class<T> type) {
        return codec(type, mode);
    }

    /** The codec of a type that may be generic, such as one from {@link #typeArgument}. */
    public TupleCodec<Object> of(Type type) {
        return codec(type, mode);
    }

    /** The codec of a record whose bytes sort like its fields. It has no doubles, decimals, collections or sealed types. */
    public <K> TupleCodec<K> key(Class<K> type) {
        projection(type, type);
        return codec(type, Mode.KEY);
    }

    private <T> TupleCodec<T> codec(Type type, Mode recordMode) {
        ElementBuilder builder = builder(recordMode);
        return new TupleCodec<>(builder.build(JavaType.of(type)), builder.sources);
    }

    /** Takes from a row the fields that have the names and the types of the key record's components. */
    public <R> Projection<R> projection(Class<R> row, Class<?> key) {
        List<RecordComponent> components = componentsOf(key);
        for (RecordComponent component : components) {
            Type type = component.getGenericType();
            if (componentsOf(row).stream()
                    .noneMatch(field -> field.getName().equals(component.getName())
                            && field.getGenericType().equals(type))) {
                throw new IllegalArgumentException("the key " + key.getSimpleName() + " needs a field "
                        + JavaType.of(type) + " " + component.getName() + " in " + row.getSimpleName());
            }
        }
        return projection(row, components.stream().map(RecordComponent::getName).toList());
    }

    /** Takes the named fields from a row. There must be at least one, and each must fit a {@link #key}. */
    public <R> Projection<R> projection(Class<R> row, List<String> names) {
        List<RecordComponent> components = componentsOf(row);
        if (names.isEmpty()) {
            throw new IllegalArgumentException("a key of " + row.getSimpleName() + " needs a field");
        }
        int[] positions = names.stream().mapToInt(name -> positionOf(row, name)).toArray();
        List<Element> elements = new ArrayList<>();
        List<Shape.Field> fields = new ArrayList<>();
        for (int position : positions) {
            RecordComponent component = components.get(position);
            String where = row.getSimpleName() + "." + component.getName();
            Element element = builder(Mode.KEY).build(JavaType.of(component.getGenericType()), where, 1);
            if (!ShapeRules.fitsKey(element.shape)) {
                throw new IllegalArgumentException(
                        where + " cannot be in a key, which takes no doubles, decimals, collections or sealed types,"
                                + " and no floats, periods, URIs or times with an offset");
            }
            elements.add(element);
            fields.add(new Shape.Field(component.getName(), element.shape));
        }
        return new Projection<>(RecordAccess.of(row), new Shape.RecordOf(fields), positions, List.copyOf(elements));
    }

    private static List<RecordComponent> componentsOf(Class<?> type) {
        if (!type.isRecord()) {
            throw new IllegalArgumentException(type.getSimpleName() + " must be a record");
        }
        return List.of(type.getRecordComponents());
    }

    private static int positionOf(Class<?> type, String name) {
        List<String> members = ElementBuilder.memberNames(type);
        if (!members.contains(name)) {
            throw new IllegalArgumentException(type.getSimpleName() + " has no " + name + ", but only " + members);
        }
        return members.indexOf(name);
    }

    /** Returns a generic class with its one type argument. */
    public static Type generic(Class<?> type, Class<?> argument) {
        return new JavaType(type, List.of(JavaType.of(argument)));
    }

    /** The first type argument that {@code type} passes to the generic interface, directly or through other interfaces. */
    public static Type typeArgument(Class<?> type, Class<?> genericInterface) {
        return JavaType.of(type)
                .as(genericInterface)
                .orElseThrow(() -> new IllegalArgumentException(
                        type.getSimpleName() + " does not implement " + genericInterface.getSimpleName()))
                .argument(0);
    }

    private ElementBuilder builder(Mode recordMode) {
        return new ElementBuilder(this::since, this::nameOf, version, recordMode);
    }
}
