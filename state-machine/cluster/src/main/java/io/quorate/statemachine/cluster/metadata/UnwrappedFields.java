package io.quorate.statemachine.cluster.metadata;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.Field;
import java.util.stream.Stream;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads a record's {@link JsonUnwrapped} components. Jackson's own way does not work for a component with a deserializer from {@link
 * ValueBindings}.
 */
final class UnwrappedFields extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier type, ValueDeserializer<?> reader) {
        String[] names = Stream.of(type.getBeanClass().getDeclaredFields())
                .filter(field -> field.isAnnotationPresent(JsonUnwrapped.class))
                .map(Field::getName)
                .toArray(String[]::new);
        return names.length == 0 ? reader : new Nesting(reader, names);
    }

    /** Offers the whole object to each unwrapped component, under the component's name. */
    private static final class Nesting extends DelegatingDeserializer {
        private final String[] names;

        Nesting(ValueDeserializer<?> reader, String[] names) {
            super(reader);
            this.names = names;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new Nesting(reader, names);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            ObjectNode flat = context.readValue(in, ObjectNode.class);
            ObjectNode nested = flat.objectNode().setAll(flat);
            Stream.of(names).forEach(name -> nested.set(name, flat));
            try (JsonParser fields = nested.traverse(context)) {
                fields.nextToken();
                return super.deserialize(fields, context);
            }
        }
    }
}
