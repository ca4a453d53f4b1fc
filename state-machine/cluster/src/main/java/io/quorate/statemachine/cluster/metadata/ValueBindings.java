package io.quorate.statemachine.cluster.metadata;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.FactsCodec;
import io.quorate.statemachine.route.RouteJson;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionRange;
import io.quorate.wal.recovery.SurvivingReplica;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.NameTransformer;

/** The JSON forms of the value types in admin records. Those that are objects may be {@code @JsonUnwrapped}. */
final class ValueBindings {
    private static final Set<Class<?>> TEXTS =
            Set.of(String.class, ShardId.class, NodeId.class, PeerId.class, ClusterId.class, Bytes.class, UUID.class);

    private final SimpleModule module = new SimpleModule();

    SimpleModule module() {
        bind(ShardId.class, String.class, ShardId::value, ShardId::new);
        bind(NodeId.class, String.class, NodeId::value, NodeId::new);
        bind(PeerId.class, String.class, PeerId::toString, PeerId::parse);
        bind(ClusterId.class, String.class, ClusterId::toString, ClusterId::parse);
        bind(
                Bytes.class,
                String.class,
                bytes -> Base64.getEncoder().encodeToString(bytes.toArray()),
                text -> Bytes.wrap(Base64.getDecoder().decode(text)));
        bind(Lsn.class, Long.class, Lsn::value, Lsn::new);
        bind(Generation.class, Long.class, Generation::value, Generation::new);
        bind(ShardDescriptor.class, DescriptorForm.class, DescriptorForm::of, DescriptorForm::value);
        bind(VersionRange.class, JsonNode.class, DescriptorJson::write, DescriptorJson::readRange);
        bind(
                Consensus.class,
                JsonNode.class,
                engine -> DescriptorJson.putConsensus(DescriptorJson.object(), engine),
                DescriptorJson::readConsensus);
        bind(ChunkUse.class, String.class, ChunkUse::toString, ChunkUse::parse);
        bind(NodeRecord.class, NodeRecord.Form.class, NodeRecord.Form::of, NodeRecord.Form::value);
        bind(ShardRecord.class, ShardRecord.Form.class, ShardRecord.Form::of, ShardRecord.Form::value);
        bind(ReplicaRoster.class, RosterJson.class, RosterJson::of, RosterJson::value);
        bind(Route.class, JsonNode.class, RouteJson::write, RouteJson::read);
        bind(Instant.class, String.class, Instant::toString, Instant::parse);
        bind(Duration.class, Long.class, Duration::toMillis, Duration::ofMillis);
        bind(LogHistory.class, Bytes.class, LogHistory::encode, LogHistory::decode);
        bind(ClusterFacts.class, Bytes.class, FactsCodec::encode, FactsCodec::decode);
        bind(SurvivingReplica.class, SurvivorForm.class, SurvivorForm::of, SurvivorForm::value);
        module.addAbstractTypeMapping(Set.class, LinkedHashSet.class);
        module.addKeyDeserializer(PeerId.class, new KeyDeserializer() {
            @Override
            public PeerId deserializeKey(String key, DeserializationContext context) {
                return PeerId.parse(key);
            }
        });
        return module.addSerializer(Optional.class, new Writer<>(value -> ((Optional<?>) value).orElse(null), false))
                .addDeserializer(Optional.class, new OptionalReader(null));
    }

    static String describeMismatch(Class<?> type) {
        if (type.isEnum()) {
            return "none of " + Arrays.toString(type.getEnumConstants());
        }
        if (type == boolean.class || type == Boolean.class) {
            return "neither true nor false";
        }
        if (type.isPrimitive()
                || Number.class.isAssignableFrom(type)
                || type == Lsn.class
                || type == Generation.class) {
            return "no number";
        }
        return TEXTS.contains(type) ? "no text" : Collection.class.isAssignableFrom(type) ? "no list" : "no object";
    }

    private <T, J> void bind(Class<T> type, Class<J> form, Function<T, J> write, Function<J, T> read) {
        module.addSerializer(type, new Writer<>(write, false)).addDeserializer(type, new Reader<>(form, read));
    }

    private static final class Writer<T> extends ValueSerializer<T> {
        private final Function<T, ?> write;
        private final boolean unwrapped;

        Writer(Function<T, ?> write, boolean unwrapped) {
            this.write = write;
            this.unwrapped = unwrapped;
        }

        @Override
        public void serialize(T value, JsonGenerator out, SerializationContext context) {
            if (!unwrapped) {
                context.writeValue(out, write.apply(value));
                return;
            }
            for (Map.Entry<String, JsonNode> field :
                    AdminJson.write(write.apply(value)).properties()) {
                context.defaultSerializeProperty(field.getKey(), field.getValue(), out);
            }
        }

        @Override
        public boolean isEmpty(SerializationContext context, T value) {
            return Optional.empty().equals(value);
        }

        @Override
        public ValueSerializer<T> unwrappingSerializer(NameTransformer names) {
            return new Writer<>(write, true);
        }

        @Override
        public boolean isUnwrappingSerializer() {
            return unwrapped;
        }
    }

    private static final class Reader<T, J> extends ValueDeserializer<T> {
        private final Class<J> form;
        private final Function<J, T> read;

        Reader(Class<J> form, Function<J, T> read) {
            this.form = form;
            this.read = read;
        }

        @Override
        public T deserialize(JsonParser in, DeserializationContext context) {
            J value = context.readValue(in, form);
            return DescriptorJson.parse(() -> read.apply(value));
        }

        @Override
        public T getEmptyValue(DeserializationContext context) {
            return read.apply(form.cast(0L)); // Only an LSN may be absent.
        }
    }

    private static final class OptionalReader extends ValueDeserializer<Optional<?>> {
        private final JavaType content;

        OptionalReader(JavaType content) {
            this.content = content;
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, BeanProperty field) {
            return new OptionalReader(context.getContextualType().containedType(0));
        }

        @Override
        public Optional<?> deserialize(JsonParser in, DeserializationContext context) {
            return Optional.ofNullable(context.readValue(in, content));
        }

        @Override
        public Optional<?> getNullValue(DeserializationContext context) {
            return Optional.empty();
        }
    }
}
