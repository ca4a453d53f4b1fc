package io.quorate.paxos.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.Entry;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.NodeLoad;
import io.quorate.paxos.core.Ping;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.resource.Slowdown;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class PacketCodecTest {
    private static final Ballot BALLOT = new Ballot(1, 1, 0);

    @Property(tries = 200)
    void everyKindOfMessageSurvivesTheRoundTrip(@ForAll long seed) {
        Values values = new Values(seed);
        Packet packet = values.packet(values.messages());

        assertThat(PacketCodec.decode(PacketCodec.encode(packet))).isEqualTo(packet);
    }

    @Property(tries = 200)
    void garbledBytesWithARightChecksumGiveAValueOrANamedError(@ForAll long seed) {
        Values values = new Values(seed);
        for (Message message : values.messages()) {
            Bytes whole = PacketCodec.encode(values.packet(List.of(message)));
            for (int i = 0; i < 10; i++) {
                decodesOrRefuses(summed(values.garble(whole.slice(0, whole.length() - Integer.BYTES))));
            }
        }
    }

    @Property(tries = 200)
    void noiseGivesAValueOrANamedError(@ForAll byte[] noise) {
        decodesOrRefuses(Bytes.wrap(noise));
        decodesOrRefuses(summed(new Encoder().u8(1).bytes(Bytes.wrap(noise)).toBytes()));
    }

    @Property(tries = 200)
    void everyNumberSurvivesTheRoundTrip(@ForAll long number) {
        assertThat(Decoder.<Long>decode("a number", new Encoder().number(number).toBytes(), Decoder::number))
                .isEqualTo(number);
    }

    @Example
    void everyChangedBitIsRefused() {
        byte[] bytes =
                PacketCodec.encode(new Values(1).packet(List.of(accept(20)))).toArray();
        for (int bit = 0; bit < 8 * bytes.length; bit++) {
            byte[] changed = bytes.clone();
            changed[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> PacketCodec.decode(Bytes.wrap(changed)))
                    .isInstanceOf(CorruptFormatException.class);
        }
    }

    @Example
    void aCandidateCanAskForThePageAfterAllSlots() {
        Packet packet = new Values(1)
                .packet(List.of(
                        new Message.Prepare(BALLOT, -1, Long.MAX_VALUE),
                        new Message.Promise(BALLOT, -1, Long.MAX_VALUE, List.of(), false)));

        assertThat(PacketCodec.decode(PacketCodec.encode(packet))).isEqualTo(packet);
    }

    @Example
    void aLoadTravelsAsAMessageThatOlderReleasesDrop() {
        Packet any = new Values(1).packet(List.of());
        BiFunction<NodeLoad, List<Packet.Item>, Bytes> encode = (load, items) -> PacketCodec.encode(new Packet(
                any.from(),
                any.fromAddress(),
                any.to(),
                any.toAddress(),
                Optional.of(new Ping(5, true, true, load)),
                items));
        Packet.Item forNoGroup = new Packet.Item(new UUID(0, 0), new Message.Probe(new Ballot(0, 4, 0), 700));

        assertThat(encode.apply(new NodeLoad(700, Slowdown.of(4)), List.of()))
                .isEqualTo(encode.apply(NodeLoad.NONE, List.of(forNoGroup)));
    }

    @Example
    void anUnknownVersionIsNamed() {
        assertThatThrownBy(() -> PacketCodec.decode(summed(new Encoder().u8(2).toBytes())))
                .isInstanceOf(CorruptFormatException.class)
                .hasMessage("a Paxos packet has version 2, but this build knows only version 1");
    }

    @Example
    void aCountOrLengthBeyondTheInputIsRefusedBeforeAnythingIsAllocated() {
        Bytes huge = new Encoder().number(Integer.MAX_VALUE).toBytes();

        assertThatThrownBy(() -> Decoder.decode("a list", huge, in -> in.list(Decoder::u8)))
                .hasMessage("a list cannot be read at byte 5 of 5: the number 2147483647 is not between 0 and 0");
        assertThatThrownBy(() -> Decoder.decode("a payload", huge, Decoder::bytes))
                .hasMessageContaining("ends within 2147483647 bytes from byte 5: it has 5");
    }

    @Example
    void anOversizedPacketIsNotEncoded() {
        Packet packet = new Values(1).packet(Collections.nCopies(129, accept(1 << 20)));

        assertThatThrownBy(() -> PacketCodec.encode(packet))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the limit is " + PacketCodec.MAX_BYTES);
    }

    @Example
    void aLargePayloadSharesThePacketsArrayAndASmallOneDoesNotPinIt() {
        List<Message> messages = List.of(accept(100_000), accept(300));
        byte[] bytes = PacketCodec.encode(new Values(1).packet(messages)).toArray();
        Packet decoded = PacketCodec.decode(Bytes.wrap(bytes));
        Arrays.fill(bytes, (byte) 1);

        assertThat(decoded.items().get(0).message()).isNotEqualTo(messages.get(0));
        assertThat(decoded.items().get(1).message()).isEqualTo(messages.get(1));
        assertThat(messages.stream().mapToInt(PacketCodec::weight).sum()).isBetween(bytes.length, bytes.length + 256);
    }

    private static Message accept(int payloadBytes) {
        return new Message.Accept(
                BALLOT, 0, List.of(new Entry.Payload(BALLOT, Bytes.wrap(new byte[payloadBytes]))), -1, 0);
    }

    private static Bytes summed(Bytes body) {
        return Bytes.wrap(ByteBuffer.allocate(body.length() + Integer.BYTES)
                .put(body.buffer())
                .putInt(body.crc32c())
                .array());
    }

    private static void decodesOrRefuses(Bytes bytes) {
        Packet packet;
        try {
            packet = PacketCodec.decode(bytes);
        } catch (CorruptFormatException refusal) {
            assertThat(refusal).hasMessageStartingWith("a Paxos packet");
            return;
        }
        assertThat(PacketCodec.decode(PacketCodec.encode(packet))).isEqualTo(packet);
    }
}
