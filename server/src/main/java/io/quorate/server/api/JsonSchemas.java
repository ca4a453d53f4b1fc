package io.quorate.server.api;

import io.quorate.tables.codec.Labels;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.wire.CallQuery;
import io.quorate.tables.wire.Catalog;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.media.Schema;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Describes the JSON of calls as the schemas of OpenAPI 3.1, in the forms that code generators take. A row is named after its table, and
 * another record after its class. If that is generic, or its name is taken, it is named after the place where it is used. Not thread-safe.
 */
@SuppressWarnings({"rawtypes", "unchecked"}) // The methods of swagger-models take and return a raw Schema.
final class JsonSchemas {
    /** Generated code would take a class with one of these names for its language's own. */
    private static final Set<String> BUILT_IN =
            Set.of("Array", "Date", "DateTime", "File", "List", "Map", "Number", "Object", "Set", "String", "UUID");

    private record Named(String name, Shape shape) {}

    private final Map<String, Schema> components = new TreeMap<>();
    private final Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<Shape, String> tables = new HashMap<>();
    private final Map<Named, Schema> named = new HashMap<>();
    private Labels labels = Labels.NONE;

    /** @param reserved the names of the document's other schemas */
    JsonSchemas(CallQuery.Service service, Set<String> reserved) {
        service.tables().forEach(table -> tables.putIfAbsent(table.row(), table.name()));
        for (CallQuery.Operation operation : service.operations()) {
            labels = labels.and(operation.request(), operation.requestLabels())
                    .and(operation.result(), operation.resultLabels());
        }
        for (Catalog.OutboxInfo outbox : service.outboxes()) {
            labels = labels.and(outbox.event(), service.eventLabels().getOrDefault(outbox.name(), List.of()));
        }
        taken.addAll(BUILT_IN);
        taken.addAll(reserved);
    }

    /** Returns the schemas that the others refer to, by name. */
    Map<String, Schema> components() {
        return components;
    }

    /** Returns the schema of a request's body. It has its own name even if it looks like a row. */
    Schema request(String name, Shape shape) {
        return component(name + "Request", record(name, (Shape.RecordOf) shape, true));
    }

    Schema result(String name, Shape shape) {
        return of(name + "Result", shape, false);
    }

    /** Returns the schema of another value that the node writes. */
    Schema value(String name, Shape shape) {
        return of(name, shape, false);
    }

    /** Adds a named schema, and returns a reference to it. */
    Schema component(String name, Schema schema) {
        StringBuilder words = new StringBuilder();
        for (String word : name.split("[^A-Za-z0-9]+")) {
            words.append(word.isEmpty() ? "" : word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1));
        }
        String unique = words.toString();
        for (int number = 2; unique.isEmpty() || !taken.add(unique); number++) {
            unique = words + "No" + number;
        }
        components.put(unique, schema);
        return new Schema().$ref(unique);
    }

    static Schema type(String type) {
        return new Schema().type(type);
    }

    static Schema array(Schema items) {
        return type("array").items(items);
    }

    /** @param input whether it is part of a request, which takes no unknown field. A later version may add fields to a result */
    private Schema of(String name, Shape shape, boolean input) {
        return switch (shape) {
            case Shape.Scalar scalar -> scalar(scalar);
            case Shape.EnumOf names -> type("string")._enum(names.constants());
            case Shape.OptionalOf optional ->
                new Schema().anyOf(List.of(of(name, optional.value(), input), type("null")));
            case Shape.ListOf list -> array(of(name + "Item", list.element(), input));
            case Shape.SetOf set ->
                array(of(name + "Item", set.element(), input)).uniqueItems(true);
            case Shape.MapOf map -> map(name, map, input);
            case Shape.RecordOf record -> shared(name, record, record(name(name, record), record, input));
            case Shape.OneOf oneOf -> {
                // Generators make better classes of this than of oneOf.
                Schema cases = object(name(name, oneOf), oneOf.cases(), input);
                yield shared(name, oneOf, cases.minProperties(1).maxProperties(1));
            }
        };
    }

    /** Returns the name that all uses of a record share, or empty if it has none. */
    private String ownName(Shape shape) {
        String name = labels.name(shape);
        return name.isEmpty() && tables.containsKey(shape) ? tables.get(shape) + "Row" : name;
    }

    private String name(String place, Shape shape) {
        String own = ownName(shape);
        return own.isEmpty() || taken.contains(own) ? place : own;
    }

    /** All uses of a class share one schema. It requires what any of them does, and is open if one is in a result. */
    private Schema shared(String place, Shape shape, Schema schema) {
        Named key = new Named(ownName(shape), shape);
        Schema reference = key.name().isEmpty() ? null : named.get(key);
        if (reference == null) {
            reference = component(name(place, shape), schema);
            named.put(key, reference);
            return reference;
        }
        Schema first = components.get(reference.get$ref().substring(Components.COMPONENTS_SCHEMAS_REF.length()));
        List<String> required = new ArrayList<>();
        Stream.of(first, schema)
                .filter(use -> use.getRequired() != null)
                .forEach(use -> required.addAll(use.getRequired()));
        first.setRequired(required.stream().distinct().toList());
        if (schema.getAdditionalProperties() == null) {
            first.setAdditionalProperties(null);
        }
        return reference;
    }

    /** A request may leave out its collections and each added field. */
    private Schema record(String name, Shape.RecordOf record, boolean input) {
        List<String> required = new ArrayList<>();
        for (int i = 0; i < record.fields().size(); i++) {
            Shape shape = record.fields().get(i).shape();
            boolean omittable = labels.addedIn(record, i) > 0
                    || !(shape instanceof Shape.Scalar) && shape.zero().isPresent();
            if (input ? !omittable : isRequired(shape)) {
                required.add(record.fields().get(i).name());
            }
        }
        return object(name, record.fields(), input).required(required.isEmpty() ? null : required);
    }

    /** Whether a field of a result is marked as required. Generated clients throw if such a field is null. */
    static boolean isRequired(Shape shape) {
        return !(shape instanceof Shape.OptionalOf);
    }

    /** An object is open by default. With an explicit {@code additionalProperties: true}, many generators would make a map of it. */
    private Schema object(String name, List<Shape.Field> fields, boolean input) {
        Map<String, Schema> properties = new LinkedHashMap<>();
        fields.forEach(field -> properties.put(field.name(), of(name + " " + field.name(), field.shape(), input)));
        return type("object").properties(properties).additionalProperties(input ? Boolean.FALSE : null);
    }

    private Schema map(String name, Shape.MapOf map, boolean input) {
        Schema value = of(name + "Value", map.value(), input);
        if (map.key() instanceof Shape.Scalar || map.key() instanceof Shape.EnumOf) {
            return type("object").additionalProperties(value);
        }
        Schema key = of(name + "Key", map.key(), input);
        return array(
                array(new Schema()).prefixItems(List.of(key, value)).minItems(2).maxItems(2));
    }

    private static Schema scalar(Shape.Scalar scalar) {
        return switch (scalar) {
            case STRING -> type("string");
            case BOOLEAN -> type("boolean");
            case BYTE -> range(Byte.MIN_VALUE, Byte.MAX_VALUE);
            case SHORT -> range(Short.MIN_VALUE, Short.MAX_VALUE);
            case INT, YEAR -> type("integer").format("int32");
            case LONG -> type("string").format("int64").pattern("^-?[0-9]+$");
            case BIG_INTEGER -> type("string").pattern("^-?[0-9]+$");
            case FLOAT -> type("number").format("float");
            case DOUBLE -> type("number").format("double");
            case DECIMAL ->
                text("A decimal number such as 1234.50, with all its places."
                        + " Only a negative scale is written with an exponent, as in 1.2E+3");
            case BYTES -> type("string").format("byte");
            case UUID -> type("string").format("uuid");
            case INSTANT, OFFSET_DATE_TIME -> type("string").format("date-time");
            case DATE -> type("string").format("date");
            case TIME -> text("A time of day such as 12:00:30, or 12:00 at a full minute");
            case DATE_TIME ->
                text("A time without a zone, such as 2030-01-31T12:00:30, or 2030-01-31T12:00 at a full minute");
            case DURATION -> text("A duration such as PT1M30S");
            case PERIOD -> text("A period such as P1Y2M3D");
            case YEAR_MONTH -> text("A month such as 2030-01");
            case CHAR -> type("string").minLength(1).maxLength(1);
            case URI -> text("A URI");
            case LOCALE -> text("A language tag such as en-US");
            case VOID -> type("null");
        };
    }

    private static Schema range(int minimum, int maximum) {
        return type("integer").minimum(BigDecimal.valueOf(minimum)).maximum(BigDecimal.valueOf(maximum));
    }

    /** The standard formats for these are missing, or narrower than Java's types. */
    private static Schema text(String description) {
        return type("string").description(description);
    }
}
