package io.quorate.paxos.wire;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.Cut;
import io.quorate.paxos.core.Entry;
import io.quorate.paxos.core.MemberSet;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.Prefix;
import io.quorate.paxos.core.Vote;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.log.Bytes;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/** Random values. Messages and packets are built by reflection, so that a new kind or component fails the tests until it is encoded. */
public final class Values {
    private final Random random;

    /** The same seed gives the same values. */
    public Values(long seed) {
        this.random = new Random(seed);
    }

    /** Returns a value of a type that occurs in packets or records. */
    public <T> T of(Class<T> type) {
        return type.cast(any(type));
    }

    private Object any(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type element = generic.getActualTypeArguments()[0];
            return generic.getRawType() == List.class
                    ? Stream.generate(() -> any(element))
                            .limit(random.nextInt(4))
                            .toList()
                    : Optional.of(element)
                            .filter(present -> random.nextBoolean())
                            .map(this::any);
        }
        Class<?> raw = (Class<?>) type;
        return switch (raw.getSimpleName()) {
            case "boolean" -> random.nextBoolean();
            case "int" -> random.nextInt(1 << random.nextInt(31));
            case "long", "Long" -> counter() - 1;
            case "String" -> address();
            case "UUID" -> new UUID(random.nextLong(), random.nextLong());
            case "Bytes" -> bytes(random.nextInt(1 << random.nextInt(11)));
            case "PeerId" -> peerId();
            case "Ballot" -> new Ballot(counter(), counter(), random.nextInt(300));
            case "MemberSet" -> configuration();
            case "Cut" -> new Cut(random.nextInt(5), random.nextInt(2, 5), random.nextInt(5, 8));
            case "Share" -> share();
            case "Vote" -> new Vote(counter(), of(Ballot.class), of(Entry.class));
            case "Prefix" -> prefix(counter() - 1, configuration());
            case "AcceptorState" -> state();
            default -> raw.isSealed() ? any(pick(raw.getPermittedSubclasses())) : record(raw);
        };
    }

    /** Returns one message of each kind. */
    List<Message> messages() {
        return Arrays.stream(Message.class.getPermittedSubclasses())
                .map(kind -> (Message) any(kind))
                .toList();
    }

    /** Returns a packet with these messages. */
    Packet packet(List<Message> messages) {
        List<Packet.Item> items = messages.stream()
                .map(message -> new Packet.Item(of(UUID.class), message))
                .toList();
        return (Packet) record(Packet.class, Optional.of(items));
    }

    private Object record(Class<?> type) {
        return record(type, Optional.empty());
    }

    private Object record(Class<?> type, Optional<List<?>> list) {
        RecordComponent[] components = type.getRecordComponents();
        Object[] arguments = Arrays.stream(components)
                .map(part -> part.getType() == List.class && list.isPresent() ? list.get() : any(part.getGenericType()))
                .toArray();
        try {
            return type.getConstructor(Arrays.stream(components)
                            .map(RecordComponent::getType)
                            .toArray(Class<?>[]::new))
                    .newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot build a " + type.getSimpleName(), e);
        }
    }

    private <T> T pick(T[] choices) {
        return choices[random.nextInt(choices.length)];
    }

    private long counter() {
        return random.nextLong(1L << random.nextInt(60));
    }

    private Bytes bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private String address() {
        return pick(new String[] {"db1", "[::1]", "b\u00fccher.example"}) + ":" + random.nextInt(1, 65_536);
    }

    private PeerId peerId() {
        return new PeerId(new NodeId("n" + random.nextInt(100)), new Incarnation(random.nextLong() | 1));
    }

    private MemberSet configuration() {
        List<Peer> members = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            members.add(new Peer(peerId(), address(), i == 1 || random.nextBoolean() ? Role.VOTER : Role.OBSERVER));
        }
        return members.isEmpty() ? MemberSet.NONE : new MemberSet(counter() + 1, members);
    }

    private Entry share() {
        Cut cut = of(Cut.class);
        int length = random.nextInt(1, 2000);
        return new Entry.Share(of(Ballot.class), cut, length, bytes(cut.shareBytes(length)));
    }

    private Prefix prefix(long index, MemberSet configuration) {
        return new Prefix(index, counter(), of(Ballot.class), random.nextBoolean(), configuration);
    }

    private AcceptorState state() {
        List<Prefix> history = new ArrayList<>(List.of(of(Prefix.class)));
        Prefix last = history.get(0);
        while (random.nextInt(3) > 0) {
            last = prefix(
                    last.index() + random.nextInt(1, 999),
                    random.nextBoolean() ? last.configuration() : configuration());
            history.add(last);
        }
        Optional<Prefix> incoming = random.nextBoolean() ? Optional.of(of(Prefix.class)) : Optional.empty();
        return new AcceptorState(of(Ballot.class), counter(), last.index() + random.nextInt(9), history, incoming);
    }

    /** Returns the bytes after a few cuts, insertions and changes, most of which leave them almost decodable. */
    public Bytes garble(Bytes whole) {
        byte[] bytes = whole.toArray();
        do {
            int at = random.nextInt(bytes.length);
            switch (random.nextInt(5)) {
                case 0 -> bytes = Arrays.copyOf(bytes, at + 1);
                case 1 -> bytes = Arrays.copyOf(bytes, bytes.length + random.nextInt(1, 9));
                case 2 -> Arrays.fill(bytes, at, Math.min(bytes.length, at + random.nextInt(1, 12)), (byte) 0xff);
                case 3 -> bytes[at] = (byte) random.nextInt(16);
                default -> bytes[at] ^= (byte) (1 << random.nextInt(8));
            }
        } while (random.nextInt(3) == 0);
        return Bytes.wrap(bytes);
    }
}
