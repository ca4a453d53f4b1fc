package io.quorate.tables.codec;

import static io.quorate.tables.codec.Samples.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.apple.foundationdb.tuple.Tuple;
import io.quorate.wal.log.Bytes;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/** The bytes are those of FoundationDB's own library, and keys sort like their values. */
class TupleFormatTest {
    record Key(String text, Optional<Long> number, Bytes raw, Instant at, Duration span, UUID id) {}

    private static final TupleCodec<Key> KEYS = Codecs.NEWEST.key(Key.class);
    private static final Comparator<Key> ORDER = Comparator.<Key, int[]>comparing(
                    key -> key.text().codePoints().toArray(), Arrays::compare)
            .thenComparing(key -> key.number().orElse(null), Comparator.nullsFirst(Long::compare))
            .thenComparing(Key::raw)
            .thenComparing(Key::at)
            .thenComparing(Key::span)
            .thenComparing(key -> key.id().toString());

    @Property(tries = 500)
    void elementsHaveTheBytesOfTheReferenceAndAreReadBack(
            @ForAll("texts") String text,
            @ForAll("numbers") long number,
            @ForAll("bytes") Bytes raw,
            @ForAll long doubleBits,
            @ForAll("uuids") UUID id,
            @ForAll boolean flag) {
        double real =
                Double.isNaN(Double.longBitsToDouble(doubleBits)) ? Double.NaN : Double.longBitsToDouble(doubleBits);
        TupleWriter out = new TupleWriter().string(text).nil().integer(number).begin();
        Bytes tuple = out.bytes(raw).nil().real(real).end().uuid(id).bool(flag).toBytes();

        assertThat(tuple.toArray())
                .isEqualTo(Tuple.from(text, null, number, Tuple.from(raw.toArray(), null, real), id, flag)
                        .pack());
        TupleReader in = new TupleReader(tuple);
        assertThat(List.<Object>of(in.string(), in.nil(), in.integer())).containsExactly(text, true, number);
        in.begin();
        assertThat(List.<Object>of(in.bytes(), in.nil(), in.real())).containsExactly(raw, true, real);
        in.end();
        assertThat(List.<Object>of(in.uuid(), in.bool(), in.hasNext())).containsExactly(id, flag, false);
        TupleReader skipping = new TupleReader(tuple);
        for (int element = 0; element < 6; element++) {
            skipping.skip();
        }
        assertThat(skipping.rest()).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void integersAroundEveryPowerOfTwoHaveTheBytesOfTheReference() {
        for (int bits = 0; bits < 2040; bits++) {
            BigInteger power = BigInteger.ONE.shiftLeft(bits);
            BigInteger below = power.subtract(BigInteger.ONE);
            for (BigInteger number : List.of(power, below, power.negate(), below.negate())) {
                Bytes tuple = new TupleWriter().integer(number).toBytes();
                assertThat(tuple.toArray())
                        .as("%s", number)
                        .isEqualTo(Tuple.from(number).pack());
                assertThat(new TupleReader(tuple).bigInteger()).isEqualTo(number);
                if (number.bitLength() < Long.SIZE) {
                    assertThat(new TupleWriter().integer(number.longValue()).toBytes())
                            .isEqualTo(tuple);
                    assertThat(new TupleReader(tuple).integer()).isEqualTo(number.longValue());
                } else {
                    assertThatThrownBy(new TupleReader(tuple)::integer).isInstanceOf(CodecException.class);
                }
            }
        }
        assertThatThrownBy(() -> new TupleWriter().integer(BigInteger.ONE.shiftLeft(2040)))
                .hasMessage("the number takes 256 bytes, and the limit is 255");
    }

    @Property(tries = 2000)
    void keysSortLikeTheirValues(@ForAll("keys") Key one, @ForAll("keys") Key other) {
        // Each field decides once, because the fields before it are equal.
        for (int equal = 0; equal <= 6; equal++) {
            Key near = new Key(
                    (equal > 0 ? one : other).text(),
                    (equal > 1 ? one : other).number(),
                    (equal > 2 ? one : other).raw(),
                    (equal > 3 ? one : other).at(),
                    (equal > 4 ? one : other).span(),
                    (equal > 5 ? one : other).id());
            assertThat(Integer.signum(KEYS.encode(one).compareTo(KEYS.encode(near))))
                    .isEqualTo(Integer.signum(ORDER.compare(one, near)));
            assertThat(KEYS.decode(KEYS.encode(near))).isEqualTo(near);
        }
    }

    @Property(tries = 500)
    void theRangeOfAPrefixHoldsExactlyTheKeysWithThatField(@ForAll("texts") String text, @ForAll("keys") Key key) {
        Bytes prefix = new TupleWriter().string(text).toBytes();
        Bytes encoded = KEYS.encode(key);
        assertThat(encoded.compareTo(prefix) >= 0 && encoded.compareTo(TupleWriter.endOf(prefix)) < 0)
                .isEqualTo(key.text().equals(text));
    }

    @Property(tries = 500)
    void zerosAreEscapedAnywhereInALongValue(@ForAll long seed) {
        Random random = new Random(seed);
        byte[] near = {0, 1, (byte) 0x80, (byte) 0xff};
        byte[] value = new byte[random.nextInt(100)];
        random.nextBytes(value);
        for (int i = random.nextInt(value.length + 1); i > 0; i--) {
            value[random.nextInt(value.length)] = near[random.nextInt(near.length)];
        }
        Bytes tuple = new TupleWriter().bytes(Bytes.wrap(value)).integer(7).toBytes();

        assertThat(tuple.toArray()).isEqualTo(Tuple.from(value, 7).pack());
        TupleReader in = new TupleReader(tuple);
        assertThat(List.<Object>of(in.bytes(), in.integer())).containsExactly(Bytes.wrap(value), 7L);
    }

    @Test
    void everyNanHasTheSameBytes() {
        assertThat(new TupleWriter().real(Double.longBitsToDouble(-5)).toBytes())
                .isEqualTo(hex("21 fff8000000000000"));
    }

    @Provide
    Arbitrary<String> texts() {
        return Arbitraries.of("\0", "a", "\177", "é", Character.toString(0xfffd), Character.toString(0x1f600))
                .list()
                .ofMaxSize(3)
                .map(parts -> String.join("", parts));
    }

    @Provide
    Arbitrary<Long> numbers() {
        return Combinators.combine(Arbitraries.longs(), Arbitraries.integers().between(0, 63))
                .as((number, shift) -> number >> shift);
    }

    @Provide
    Arbitrary<Bytes> bytes() {
        return Arbitraries.of("00", "01", "80", "ff").list().ofMaxSize(4).map(parts -> hex(String.join("", parts)));
    }

    @Provide
    Arbitrary<UUID> uuids() {
        return Combinators.combine(numbers(), numbers()).as(UUID::new);
    }

    @Provide
    Arbitrary<Key> keys() {
        Arbitrary<Instant> instants = numbers().map(Instant.EPOCH::plusNanos);
        return Combinators.combine(
                        texts(),
                        numbers().optional(),
                        bytes(),
                        instants,
                        numbers().map(Duration::ofNanos),
                        uuids())
                .as(Key::new);
    }
}
