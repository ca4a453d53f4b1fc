package io.quorate.tables.codec;

import io.quorate.tables.codec.RecordElement.Mode;
import io.quorate.tables.codec.Shape.Scalar;
import io.quorate.wal.log.Bytes;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.ToIntBiFunction;

/** Finds the element for a Java type, and rejects a type that cannot be stored. */
final class ElementBuilder {
    /** Also ends a recursive type. A sealed interface takes two tuples in a stored shape, so this is below half of the reader's limit. */
    private static final int MAX_DEPTH = 24;

    private static final Map<Class<?>, Scalar> SCALARS = Map.ofEntries(
            Map.entry(String.class, Scalar.STRING),
            Map.entry(Boolean.class, Scalar.BOOLEAN),
            Map.entry(Integer.class, Scalar.INT),
            Map.entry(Long.class, Scalar.LONG),
            Map.entry(Double.class, Scalar.DOUBLE),
            Map.entry(Bytes.class, Scalar.BYTES),
            Map.entry(UUID.class, Scalar.UUID),
            Map.entry(Instant.class, Scalar.INSTANT),
            Map.entry(Duration.class, Scalar.DURATION),
            Map.entry(BigDecimal.class, Scalar.DECIMAL),
            Map.entry(Float.class, Scalar.FLOAT),
            Map.entry(Short.class, Scalar.SHORT),
            Map.entry(Byte.class, Scalar.BYTE),
            Map.entry(BigInteger.class, Scalar.BIG_INTEGER),
            Map.entry(LocalDate.class, Scalar.DATE),
            Map.entry(LocalTime.class, Scalar.TIME),
            Map.entry(LocalDateTime.class, Scalar.DATE_TIME),
            Map.entry(OffsetDateTime.class, Scalar.OFFSET_DATE_TIME),
            Map.entry(Character.class, Scalar.CHAR),
            Map.entry(Year.class, Scalar.YEAR),
            Map.entry(YearMonth.class, Scalar.YEAR_MONTH),
            Map.entry(Period.class, Scalar.PERIOD),
            Map.entry(URI.class, Scalar.URI),
            Map.entry(Locale.class, Scalar.LOCALE));

    /** The class of a record or a sealed interface, and the version that has added each field, or 0. */
    record Source(Class<?> type, List<Integer> versions) {}

    /** Has each record and sealed interface that was built, by the instance of its shape. */
    final Map<Shape, Source> sources = new IdentityHashMap<>();

    private final ToIntBiFunction<Class<?>, String> since;
    private final BiFunction<Class<?>, String, String> names;
    private final int version;
    private final Mode mode;

    /**
     * @param since the version that added a member to a class, or 0
     * @param names the name that a field of a class has in shapes and messages
     */
    ElementBuilder(
            ToIntBiFunction<Class<?>, String> since,
            BiFunction<Class<?>, String, String> names,
            int version,
            Mode mode) {
        this.names = names;
        this.since = since;
        this.version = version;
        this.mode = mode;
    }

    static List<String> memberNames(Class<?> type) {
        if (RecordAccess.fits(type)) {
            return RecordAccess.componentsOf(type).stream()
                    .map(RecordComponent::getName)
                    .toList();
        } else if (type.isEnum()) {
            return Arrays.stream(type.getEnumConstants())
                    .map(constant -> ((Enum<?>) constant).name())
                    .toList();
        }
        return JavaType.of(type).permitted().stream()
                .map(member -> member.raw().getSimpleName())
                .toList();
    }

    Element build(JavaType type) {
        return type.raw() == Void.class ? new ScalarElement(Scalar.VOID) : build(type, type.toString(), 0);
    }

    /** @param where the field that has the type, for messages */
    Element build(JavaType type, String where, int depth) {
        Class<?> raw = MethodType.methodType(type.raw()).wrap().returnType();
        if (depth > MAX_DEPTH) {
            throw cannotStore(where, "its type is recursive, or nested more than " + MAX_DEPTH + " deep");
        } else if (raw == Shape.class) {
            return Elements.shapes();
        } else if (SCALARS.containsKey(raw)) {
            return new ScalarElement(SCALARS.get(raw));
        } else if (Adapters.PLAIN.containsKey(raw)) {
            return Adapters.PLAIN.get(raw);
        } else if (raw == Optional.class) {
            Element value = build(type.argument(0), where, depth + 1);
            if (value.shape instanceof Shape.OptionalOf) {
                throw cannotStore(where, "it has an Optional of an Optional");
            }
            return Elements.optionalOf(value);
        } else if (raw.isArray()) {
            JavaType component = new JavaType(raw.getComponentType(), type.arguments());
            return Adapters.array(component.raw(), build(component, where, depth + 1));
        } else if (raw == Collection.class) {
            return Elements.collectionOf(build(type.argument(0), where, depth + 1));
        } else if (raw == SortedSet.class || raw == NavigableSet.class) {
            return Adapters.sortedSet(comparable(type.argument(0), where, depth));
        } else if (raw == SortedMap.class || raw == NavigableMap.class) {
            return Adapters.sortedMap(
                    comparable(type.argument(0), where, depth), build(type.argument(1), where, depth + 1));
        } else if (raw == List.class) {
            return Elements.listOf(build(type.argument(0), where, depth + 1));
        } else if (raw == Set.class) {
            return Elements.setOf(build(type.argument(0), where, depth + 1));
        } else if (raw == Map.class) {
            return Elements.mapOf(build(type.argument(0), where, depth + 1), build(type.argument(1), where, depth + 1));
        } else if (raw.isEnum()) {
            return enumOf(raw);
        } else if (RecordAccess.fits(raw)) {
            return recordOf(type, depth);
        } else if (raw.isSealed() && raw.isInterface()) {
            return sealedOf(type, depth);
        }
        throw cannotStore(
                where,
                type
                        + " is not String, boolean, a number, Bytes, UUID, Instant, Duration, a date or time, Optional,"
                        + " List, Set, Map, an enum, a record or a sealed interface of records" + advice(raw));
    }

    private Element comparable(JavaType type, String where, int depth) {
        if (!Comparable.class.isAssignableFrom(type.raw())) {
            throw cannotStore(where, type + " has no natural order; use a List, a Set or a Map");
        }
        return build(type, where, depth + 1);
    }

    private static String advice(Class<?> type) {
        if (type == ZonedDateTime.class || ZoneId.class.isAssignableFrom(type)) {
            return "; JDKs differ in their time zones, so use an Instant or OffsetDateTime, and a String for the zone's id";
        } else if (type == Currency.class) {
            return "; JDKs differ in their currencies, so use an enum, or a String for the code";
        } else if (Date.class.isAssignableFrom(type) || Calendar.class.isAssignableFrom(type)) {
            return "; use an Instant";
        } else if (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)) {
            return "; declare it as one of the interfaces List, Set, SortedSet, Map and SortedMap";
        } else if (Temporal.class.isAssignableFrom(type)) {
            return "; of other times, LocalDate, LocalTime, LocalDateTime and OffsetDateTime can be stored";
        }
        boolean kotlin = Arrays.stream(type.getAnnotations())
                .anyMatch(mark -> mark.annotationType().getName().equals("kotlin.Metadata"));
        return kotlin ? "; mark a data class with @JvmRecord" : "";
    }

    private Element enumOf(Class<?> type) {
        Map<String, Object> constants = new HashMap<>();
        for (Object constant : type.getEnumConstants()) {
            String name = ((Enum<?>) constant).name();
            if (since.applyAsInt(type, name) <= version) {
                constants.put(name, constant);
            }
        }
        return Elements.enumOf(constants);
    }

    private Element recordOf(JavaType type, int depth) {
        List<Element> components = new ArrayList<>();
        List<Shape.Field> known = new ArrayList<>();
        List<Integer> versions = new ArrayList<>();
        int latest = 0;
        for (RecordComponent component : RecordAccess.componentsOf(type.raw())) {
            String where = type.raw().getSimpleName() + "." + component.getName();
            Element element = build(type.typeOf(component), where, depth + 1);
            int added = since.applyAsInt(type.raw(), component.getName());
            if (added < latest) {
                throw cannotStore(where, "it follows a field of version " + latest + ", and fields are only appended");
            } else if (added > 0 && mode == Mode.KEY) {
                throw cannotStore(where, "a record in a key cannot gain a field");
            } else if (added > 0 && element.shape.zero().isEmpty()) {
                throw cannotStore(where, "it has no value in older records; make it an Optional");
            }
            latest = added;
            versions.add(added);
            components.add(element);
            if (added <= version) {
                known.add(new Shape.Field(names.apply(type.raw(), component.getName()), element.shape));
            }
        }
        Shape.RecordOf shape = new Shape.RecordOf(known);
        sources.put(shape, new Source(type.raw(), versions));
        return new RecordElement(type.raw(), shape, components, mode, versions);
    }

    private Element sealedOf(JavaType sealed, int depth) {
        Class<?> type = sealed.raw();
        List<String> members = memberNames(type);
        Map<String, Element> cases = new HashMap<>();
        for (JavaType member : sealed.permitted()) {
            String name = member.raw().getSimpleName();
            if (!RecordAccess.fits(member.raw()) && !member.raw().isEnum()) {
                throw cannotStore(
                        type.getSimpleName(), "it permits " + name + ", which is not a record" + advice(member.raw()));
            } else if (members.indexOf(name) != members.lastIndexOf(name)) {
                throw cannotStore(type.getSimpleName(), "it permits two records named " + name);
            } else if (since.applyAsInt(type, name) <= version) {
                cases.put(
                        name,
                        member.raw().isEnum() ? Elements.enumCase(enumOf(member.raw())) : recordOf(member, depth));
            }
        }
        Element element = new SealedElement(cases);
        sources.put(element.shape, new Source(type, List.of()));
        return element;
    }

    private static IllegalArgumentException cannotStore(String where, String reason) {
        return new IllegalArgumentException(where + " cannot be stored: " + reason);
    }
}
