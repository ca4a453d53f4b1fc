package io.quorate.tables.codec;

import io.quorate.tables.codec.Shape.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Stores a shape as a nested tuple of its kind and its parts, such as {@code ("RECORD", "note", ("OPTIONAL", ("STRING")))}. */
final class ShapeFormat {
    private ShapeFormat() {}

    static String kind(Shape shape) {
        return switch (shape) {
            case Shape.Scalar scalar -> scalar.name();
            case Shape.EnumOf _ -> "ENUM";
            case Shape.OptionalOf _ -> "OPTIONAL";
            case Shape.ListOf _ -> "LIST";
            case Shape.SetOf _ -> "SET";
            case Shape.MapOf _ -> "MAP";
            case Shape.RecordOf _ -> "RECORD";
            case Shape.OneOf _ -> "SEALED";
        };
    }

    /** The shapes that an optional or a collection holds. */
    static List<Shape> elements(Shape shape) {
        if (shape instanceof Shape.OptionalOf optional) {
            return List.of(optional.value());
        } else if (shape instanceof Shape.ListOf list) {
            return List.of(list.element());
        } else if (shape instanceof Shape.SetOf set) {
            return List.of(set.element());
        }
        return shape instanceof Shape.MapOf map ? List.of(map.key(), map.value()) : List.of();
    }

    /** The fields of a record, or the cases of a sealed interface. */
    static List<Field> members(Shape shape) {
        if (shape instanceof Shape.RecordOf record) {
            return record.fields();
        }
        return shape instanceof Shape.OneOf oneOf ? oneOf.cases() : List.of();
    }

    static TupleWriter write(TupleWriter out, Shape shape) {
        out.begin().string(kind(shape));
        if (shape instanceof Shape.EnumOf names) {
            names.constants().forEach(out::string);
        }
        elements(shape).forEach(element -> write(out, element));
        members(shape).forEach(member -> write(out.string(member.name()), member.shape()));
        return out.end();
    }

    static Shape read(TupleReader in) {
        in.begin();
        String kind = in.string();
        Shape shape = switch (kind) {
            case "ENUM" -> new Shape.EnumOf(readNames(in));
            case "OPTIONAL" -> new Shape.OptionalOf(read(in));
            case "LIST" -> new Shape.ListOf(read(in));
            case "SET" -> new Shape.SetOf(read(in));
            case "MAP" -> new Shape.MapOf(read(in), read(in));
            case "RECORD" -> new Shape.RecordOf(readMembers(in));
            case "SEALED" -> new Shape.OneOf(readMembers(in));
            default ->
                Arrays.stream(Shape.Scalar.values())
                        .filter(scalar -> scalar.name().equals(kind))
                        .findAny()
                        .orElseThrow(() -> new CodecException("unknown type " + CodecException.quote(kind)));
        };
        in.end();
        return shape;
    }

    private static List<String> readNames(TupleReader in) {
        List<String> names = new ArrayList<>();
        while (in.hasNext()) {
            names.add(in.string());
        }
        return names;
    }

    private static List<Field> readMembers(TupleReader in) {
        List<Field> members = new ArrayList<>();
        while (in.hasNext()) {
            members.add(new Field(in.string(), read(in)));
        }
        return members;
    }
}
