package io.quorate.gossip.membership;

import static io.quorate.wal.membership.MembershipCounter.FOREIGN;
import static io.quorate.wal.membership.MembershipCounter.FORGED;
import static io.quorate.wal.membership.MembershipCounter.GARBLED;
import static io.quorate.wal.membership.MembershipCounter.REPLAYED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gossip.swim.Rumor;
import io.quorate.gossip.swim.SwimCore;
import io.quorate.gossip.swim.SwimMessage;
import io.quorate.gossip.swim.SwimMessage.Kind;
import io.quorate.gossip.swim.SwimSettings;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MembershipCounter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SwimWireTest {
    static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));
    static final Bytes KEY = Bytes.utf8("k".repeat(32));
    private static final Bytes BODY =
            SwimCodec.encode(message(Kind.PING, 2), 1400).get(0);

    static PeerId peer(int number) {
        return new PeerId(new NodeId("n" + number), new Incarnation(1));
    }

    static Member member(int number) {
        return new Member(peer(number), "h:" + number, 0, MemberState.ALIVE);
    }

    static SwimMessage message(Kind kind, int rumors) {
        return new SwimMessage(
                kind,
                member(1),
                Optional.of(Rumor.of(member(2))),
                -7,
                Optional.of(member(3)).filter(target -> kind == Kind.PING_REQUEST),
                IntStream.range(0, rumors)
                        .mapToObj(i ->
                                new Rumor(member(4 + i).withState(MemberState.values()[i % 4]), List.of(peer(1)), i))
                        .toList());
    }

    private static MessageSeal seal(boolean keyed) {
        return new MessageSeal(CLUSTER, Optional.of(KEY).filter(key -> keyed));
    }

    private static void assertRefused(MessageSeal seal, Bytes message, MembershipCounter reason) {
        assertThatThrownBy(() -> seal.open(message))
                .isInstanceOfSatisfying(
                        RefusedMessageException.class,
                        e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @ParameterizedTest
    @EnumSource
    void everyKindSurvivesARoundTrip(Kind kind) {
        assertThat(SwimCodec.encode(message(kind, 5), 1400))
                .map(SwimCodec::decode)
                .containsExactly(message(kind, 5));
    }

    @Test
    void theBytesOfVersionOneStayTheSame() {
        assertThat(HexFormat.of()
                        .formatHex(SwimCodec.encode(message(Kind.ACK, 0), 1400)
                                .get(0)
                                .toArray()))
                .isEqualTo("02" + "046e31000000000000000106683a310000" + "01046e32000000000000000106683a3200000000"
                        + "fffffffffffffff9" + "0000");
    }

    @Test
    void aTableOfMoreThan255DatagramsArrivesWholeAndAsksForOneReply() {
        SwimMessage exchange = message(Kind.EXCHANGE, 12_000);
        List<Bytes> bodies = SwimCodec.encode(exchange, 1400);
        assertThat(bodies).hasSizeGreaterThan(255).allMatch(body -> body.length() <= 1400);
        List<SwimMessage> parts = bodies.stream().map(SwimCodec::decode).toList();
        assertThat(parts.stream().flatMap(part -> part.rumors().stream()).toList())
                .isEqualTo(exchange.rumors());
        assertThat(parts).filteredOn(part -> part.kind() != Kind.GOSSIP).containsExactly(parts.get(0));
    }

    @Test
    void aLengthBeyondTheMessageIsRefused() {
        Bytes huge = new Encoder().u8(0).number(Integer.MAX_VALUE).toBytes();
        assertThatThrownBy(() -> SwimCodec.decode(huge)).isInstanceOf(CorruptFormatException.class);
        assertRefused(seal(false), seal(false).seal(Bytes.wrap(new byte[MessageSeal.MAX_BYTES])), GARBLED);
    }

    @Test
    void aMutatedBodyIsRefusedByNameOrIsAMessageThatTheCoreTakes() {
        SplittableRandom random = new SplittableRandom(1);
        SwimCore core = new SwimCore(peer(2), "h:2", SwimSettings.lan(), random.split(), 0);
        int refused = 0;
        for (int i = 0; i < 10_000; i++) {
            byte[] bytes = SwimCodec.encode(message(Kind.values()[i % 7], i % 5), 1400)
                    .get(0)
                    .toArray();
            for (int changes = random.nextInt(1, 3); changes > 0; changes--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(random.nextBoolean() ? 8 : 256);
            }
            Bytes mutated = Bytes.wrap(Arrays.copyOf(bytes, i % 10 == 0 ? random.nextInt(200) : bytes.length));
            try {
                SwimMessage decoded = SwimCodec.decode(mutated);
                assertThat(SwimCodec.encode(decoded, 1400)).containsExactly(mutated);
                core.advance(20L * i);
                core.receive(decoded);
                core.tick();
                core.takeOutput();
            } catch (CorruptFormatException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(2_000, 9_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyChangedBitAndEveryTruncationIsRefusedAndSpoilsNothing(boolean keyed) throws Exception {
        MessageSeal receiver = seal(keyed);
        Bytes sealed = seal(keyed).seal(BODY);
        for (int bit = 0; bit < 8 * sealed.length(); bit++) {
            byte[] bytes = sealed.toArray();
            bytes[bit / 8] ^= (byte) (1 << bit % 8);
            Bytes cut = sealed.slice(0, bit / 8);
            assertThatThrownBy(() -> receiver.open(Bytes.wrap(bytes))).isInstanceOf(RefusedMessageException.class);
            assertThatThrownBy(() -> receiver.open(cut)).isInstanceOf(RefusedMessageException.class);
        }
        assertThat(receiver.open(sealed)).isEqualTo(BODY);
    }

    @Test
    void aMessageOfAnotherClusterOrKeyIsRefused() {
        assertRefused(seal(true), new MessageSeal(new ClusterId(new UUID(2, 2)), Optional.of(KEY)).seal(BODY), FOREIGN);
        assertRefused(seal(true), new MessageSeal(CLUSTER, Optional.of(Bytes.utf8("x".repeat(32)))).seal(BODY), FORGED);
        assertRefused(seal(true), seal(false).seal(BODY), FORGED);
        assertThatThrownBy(() -> new MessageSeal(CLUSTER, Optional.of(Bytes.utf8("short"))))
                .hasMessage("the key has 5 bytes, but needs at least 32");
    }

    @Test
    void aKeyHidesTheBody() {
        assertThat(seal(false).seal(BODY).utf8()).contains("h:1");
        assertThat(seal(true).seal(BODY).utf8()).doesNotContain("h:1");
    }

    @Test
    void aReorderedMessagePassesOnceAndAReplayedOneNever() throws Exception {
        MessageSeal sender = seal(true);
        MessageSeal receiver = seal(true);
        List<Bytes> sealed =
                IntStream.range(0, 100).mapToObj(i -> sender.seal(BODY)).toList();
        for (int i : new int[] {2, 0, 1, 99, 36}) {
            assertThat(receiver.open(sealed.get(i))).isEqualTo(BODY);
            assertRefused(receiver, sealed.get(i), REPLAYED);
        }
        assertRefused(receiver, sealed.get(35), REPLAYED);
        assertRefused(receiver, sealed.get(2), REPLAYED);
    }
}
