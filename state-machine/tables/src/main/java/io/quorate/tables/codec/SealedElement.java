package io.quorate.tables.codec;

import java.util.Map;

/** One of the permitted records of a sealed interface, as a tuple of its simple name and its fields. */
final class SealedElement extends Element.Nested {
    private final Map<String, Element> cases;

    SealedElement(Map<String, Element> cases) {
        super(new Shape.OneOf(cases.entrySet().stream()
                .map(each -> new Shape.Field(each.getKey(), each.getValue().shape))
                .toList()));
        this.cases = Map.copyOf(cases);
    }

    @Override
    void writeFlat(TupleWriter out, Object value) {
        Class<?> type = present(value) instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
        String name = type.getSimpleName();
        Elements.known(cases, name, "record").writeFlat(out.string(name), value);
    }

    @Override
    Object readFlat(TupleReader in) {
        return Elements.known(cases, in.string(), "record").readFlat(in);
    }
}
