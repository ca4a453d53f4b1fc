package io.quorate.tables.rows;

import io.quorate.tables.codec.Shape;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Reserved.Description;
import io.quorate.tables.wire.Reserved.UnreadyIndex;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Describes a table for an operator. The components are the fields of {@code quorate tables list --json}. */
public record TableSummary(String name, List<String> key, List<Field> fields, List<Index> indexes) {
    /** A field, with a type such as {@code list<string>}. */
    public record Field(String name, String type) {}

    /** An index. Its state is the first of {@code failed}, {@code building}, {@code needs upgrade} and {@code ready} that any shard has. */
    public record Index(String name, List<String> fields, boolean unique, String state, List<String> duplicates) {}

    static TableSummary of(Catalog.TableInfo table, Catalog catalog, Collection<Description> shards) {
        return new TableSummary(
                table.name(),
                Rows.keyFields(table).stream().map(Shape.Field::name).toList(),
                Rows.rowFields(table).stream()
                        .map(field -> new Field(field.name(), type(field.shape())))
                        .toList(),
                catalog.indexes().stream()
                        .filter(index -> index.table().equals(table.name()))
                        .map(index -> index(index, shards))
                        .toList());
    }

    private static Index index(Catalog.IndexInfo index, Collection<Description> shards) {
        List<UnreadyIndex> unready = shards.stream()
                .flatMap(shard -> shard.unready().stream())
                .filter(each -> each.name().equals(index.name()))
                .toList();
        boolean everywhere =
                shards.stream().allMatch(shard -> shard.catalog().indexes().contains(index));
        String state = !unready.isEmpty() ? "building" : everywhere ? "ready" : "needs upgrade";
        return new Index(
                index.name(),
                index.fields(),
                index.unique(),
                unready.stream().allMatch(UnreadyIndex::building) ? state : "failed",
                unready.stream().flatMap(each -> each.duplicates().stream()).toList());
    }

    private static String type(Shape shape) {
        return switch (shape) {
            case Shape.Scalar scalar -> scalar.name().toLowerCase(Locale.ROOT);
            case Shape.EnumOf names -> String.join("|", names.constants());
            case Shape.OptionalOf optional -> "optional<" + type(optional.value()) + ">";
            case Shape.ListOf list -> "list<" + type(list.element()) + ">";
            case Shape.SetOf set -> "set<" + type(set.element()) + ">";
            case Shape.MapOf map -> "map<" + type(map.key()) + ", " + type(map.value()) + ">";
            case Shape.RecordOf record ->
                record.fields().stream()
                        .map(field -> field.name() + ": " + type(field.shape()))
                        .collect(Collectors.joining(", ", "{", "}"));
            case Shape.OneOf oneOf ->
                oneOf.cases().stream()
                        .map(each -> each.name() + type(each.shape()))
                        .collect(Collectors.joining("|"));
        };
    }
}
