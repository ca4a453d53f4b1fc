package io.quorate.server.api;

import io.quorate.tables.codec.Shape;
import io.quorate.tables.wire.Catalog;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Describes the JSON of calls as the schemas of OpenAPI 3.1, in the forms that code generators take. A shape has no class names, so a record
 * is named after its table, or else after the place where it is used. Not thread-safe.
 */
public final class JsonSchemas {
    private static final String COMPONENTS = "#/components/schemas/";

    private final Map<String, Map<String, Object>> components = new TreeMap<>();
    private final Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<Shape, String> tables = new HashMap<>();
    private final Map<Shape, Map<String, Object>> rows = new HashMap<>();

    /** @param reserved the names of the document's other schemas */
    public JsonSchemas(List<Catalog.TableInfo> tables, Set<String> reserved) {
        tables.forEach(table -> this.tables.putIfAbsent(table.row(), table.name()));
        taken.addAll(reserved);
    }

    /** Returns the schemas that the others refer to, by name. */
    public Map<String, Map<String, Object>> components() {
        return components;
    }

    /** Returns the schema of a request's body. It has its own name even if it looks like a row. */
    public Map<String, Object> request(String name, Shape shape) {
        return component(name + "Request", record(name, (Shape.RecordOf) shape, true));
    }

    public Map<String, Object> result(String name, Shape shape) {
        return of(name + "Result", shape, false);
    }

    /** Adds a named schema, and returns a reference to it. */
    public Map<String, Object> component(String name, Map<String, Object> schema) {
        StringBuilder words = new StringBuilder();
        for (String word : name.split("[^A-Za-z0-9]+")) {
            words.append(word.isEmpty() ? "" : word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1));
        }
        String unique = words.toString();
        for (int number = 2; unique.isEmpty() || !taken.add(unique); number++) {
            unique = words + "No" + number;
        }
        components.put(unique, schema);
        return object("$ref", COMPONENTS + unique);
    }

    /** Returns names and values in their order. */
    public static Map<String, Object> object(Object... entries) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < entries.length; i += 2) {
            object.put((String) entries[i], entries[i + 1]);
        }
        return object;
    }

    /** @param input whether it is part of a request, which takes no unknown field. A later version may add fields to a result */
    private Map<String, Object> of(String name, Shape shape, boolean input) {
        if (shape instanceof Shape.Scalar scalar) {
            return scalar(scalar);
        } else if (shape instanceof Shape.EnumOf names) {
            return object("type", "string", "enum", names.constants());
        } else if (shape instanceof Shape.OptionalOf optional) {
            return object("anyOf", List.of(of(name, optional.value(), input), object("type", "null")));
        } else if (shape instanceof Shape.ListOf list) {
            return object("type", "array", "items", of(name + "Item", list.element(), input));
        } else if (shape instanceof Shape.SetOf set) {
            return object("type", "array", "items", of(name + "Item", set.element(), input), "uniqueItems", true);
        } else if (shape instanceof Shape.MapOf map) {
            return map(name, map, input);
        } else if (shape instanceof Shape.RecordOf record) {
            return tables.containsKey(record) ? row(record) : component(name, record(name, record, input));
        } else if (shape instanceof Shape.OneOf oneOf) {
            // Generators make better classes of this than of oneOf.
            Map<String, Object> schema = object("type", "object", "properties", properties(name, oneOf.cases(), input));
            schema.putAll(object("minProperties", 1, "maxProperties", 1));
            return component(name, closed(schema, input));
        }
        throw new AssertionError("unhandled: " + shape);
    }

    /** Requests and results share one schema for a row. */
    private Map<String, Object> row(Shape.RecordOf record) {
        if (!rows.containsKey(record)) {
            String name = tables.get(record) + "Row";
            Map<String, Object> reference = component(name, record(name, record, false));
            rows.put(record, reference);
        }
        return rows.get(record);
    }

    private Map<String, Object> record(String name, Shape.RecordOf record, boolean input) {
        Map<String, Object> schema = object("type", "object", "properties", properties(name, record.fields(), input));
        List<String> required = record.fields().stream()
                .filter(field -> field.shape() instanceof Shape.Scalar
                        || field.shape().zero().isEmpty())
                .map(Shape.Field::name)
                .toList();
        if (!required.isEmpty()) {
            schema.put("required", required);
        }
        return closed(schema, input);
    }

    private static Map<String, Object> closed(Map<String, Object> schema, boolean input) {
        if (input) {
            schema.put("additionalProperties", false);
        }
        return schema;
    }

    private Map<String, Object> properties(String name, List<Shape.Field> fields, boolean input) {
        Map<String, Object> properties = new LinkedHashMap<>();
        fields.forEach(field -> properties.put(field.name(), of(name + " " + field.name(), field.shape(), input)));
        return properties;
    }

    private Map<String, Object> map(String name, Shape.MapOf map, boolean input) {
        Map<String, Object> value = of(name + "Value", map.value(), input);
        if (map.key() instanceof Shape.Scalar || map.key() instanceof Shape.EnumOf) {
            return object("type", "object", "additionalProperties", value);
        }
        Map<String, Object> pair =
                object("type", "array", "prefixItems", List.of(of(name + "Key", map.key(), input), value));
        pair.putAll(object("items", object(), "minItems", 2, "maxItems", 2));
        return object("type", "array", "items", pair);
    }

    private static Map<String, Object> scalar(Shape.Scalar scalar) {
        return switch (scalar) {
            case STRING -> object("type", "string");
            case BOOLEAN -> object("type", "boolean");
            case BYTE -> object("type", "integer", "minimum", Byte.MIN_VALUE, "maximum", Byte.MAX_VALUE);
            case SHORT -> object("type", "integer", "minimum", Short.MIN_VALUE, "maximum", Short.MAX_VALUE);
            case INT, YEAR -> object("type", "integer", "format", "int32");
            case LONG -> object("type", "string", "format", "int64", "pattern", "^-?[0-9]+$");
            case BIG_INTEGER -> object("type", "string", "pattern", "^-?[0-9]+$");
            case FLOAT -> object("type", "number", "format", "float");
            case DOUBLE -> object("type", "number", "format", "double");
            case DECIMAL -> text("A decimal number such as 1234.50");
            case BYTES -> object("type", "string", "format", "byte");
            case UUID -> object("type", "string", "format", "uuid");
            case INSTANT, OFFSET_DATE_TIME -> object("type", "string", "format", "date-time");
            case DATE -> object("type", "string", "format", "date");
            case TIME -> text("A time of day such as 12:00:00");
            case DATE_TIME -> text("A time without a zone, such as 2030-01-31T12:00:00");
            case DURATION -> text("A duration such as PT1M30S");
            case PERIOD -> text("A period such as P1Y2M3D");
            case YEAR_MONTH -> text("A month such as 2030-01");
            case CHAR -> object("type", "string", "minLength", 1, "maxLength", 1);
            case URI -> text("A URI");
            case LOCALE -> text("A language tag such as en-US");
            case VOID -> object("type", "null");
        };
    }

    /** The standard formats for these are missing, or narrower than Java's types. */
    private static Map<String, Object> text(String description) {
        return object("type", "string", "description", description);
    }
}
