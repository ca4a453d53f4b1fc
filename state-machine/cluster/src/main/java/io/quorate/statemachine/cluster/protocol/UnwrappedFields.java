package io.quorate.statemachine.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.stream.Stream;

/** Reads a record's {@link JsonUnwrapped} components. Jackson does so only from 2.19, and an embedding program may pin an older one. */
final class UnwrappedFields extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription type, JsonDeserializer<?> reader) {
        String[] names = Stream.of(type.getBeanClass().getDeclaredFields())
                .filter(field -> field.isAnnotationPresent(JsonUnwrapped.class))
                .map(Field::getName)
                .toArray(String[]::new);
        return names.length == 0 ? reader : new Nesting(reader, names);
    }

    /** Offers the whole object to each unwrapped component, under the component's name. */
    private static final class Nesting extends DelegatingDeserializer {
        private static final long serialVersionUID = 1;

        private final String[] names;

        Nesting(JsonDeserializer<?> reader, String[] names) {
            super(reader);
            this.names = names;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new Nesting(reader, names);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            ObjectNode flat = context.readValue(in, ObjectNode.class);
            ObjectNode nested = flat.objectNode().setAll(flat);
            Stream.of(names).forEach(name -> nested.set(name, flat));
            try (JsonParser fields = nested.traverse(in.getCodec())) {
                fields.nextToken();
                return super.deserialize(fields, context);
            }
        }
    }
}
