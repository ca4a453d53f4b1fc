package io.quorate.tables.codec;

import static io.quorate.tables.codec.Samples.EVERYTHING;
import static io.quorate.tables.codec.Samples.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tables.codec.Samples.Everything;
import io.quorate.wal.log.Bytes;
import java.math.BigDecimal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The pinned bytes and messages are part of every application's apply function, so they must never change. */
class CodecTest {
    private static final TupleCodec<Everything> CODEC = Codecs.NEWEST.of(Everything.class);
    private static final Bytes PINNED = hex("""
            02 6100ffc3a9 00   27   13fe   1a 010000000000   21 bff8000000000000   01 00ffff 00
            30 ffffffffffffffff 0000000000000002   05 160100 1505 00   05 13fe 183b8b87c0 00   05 1596 1502 00
            02 475245454e 00   00   05 00ff 14 00   05 026100 026200 00   05 027800 1501 027900 1502 00   05 1507 26 00
            05 026300 00   05 024361726400 023400 150c 00
            """);

    private record Seat(String show, int number, Optional<String> note) {
        Seat {
            if (number < 0) {
                throw new IllegalArgumentException("the number is negative");
            }
            if (show.length() / (13 - number) > 100) {
                throw new IllegalStateException();
            }
        }
    }

    record SeatKey(int number, String show) {}

    record Tags(Set<String> tags) {}

    @Test
    void aValueOfEveryTypeHasItsPinnedBytes() {
        assertThat(CODEC.encode(EVERYTHING).toArray()).isEqualTo(PINNED.toArray());
        assertThat(CODEC.decode(PINNED)).isEqualTo(EVERYTHING);
    }

    @Test
    void aShapeHasItsPinnedBytes() {
        Shape shape = Codecs.NEWEST.of(Tags.class).shape();
        assertThat(shape.encode().utf8()).isEqualTo("\5\2RECORD\0\2tags\0\5\2SET\0\5\2STRING\0\0\0\0");
        assertThat(CODEC.shape().encode().utf8().replaceAll("[^A-Z]+", " ").strip())
                .isEqualTo("RECORD STRING BOOLEAN INT LONG DOUBLE BYTES UUID INSTANT DURATION DECIMAL ENUM GREEN RED"
                        + " OPTIONAL STRING LIST OPTIONAL LONG SET STRING MAP STRING INT MAP INT BOOLEAN RECORD STRING"
                        + " OPTIONAL INT SEALED C RECORD STRING INT C RECORD");
        assertThat(Shape.decode(CODEC.shape().encode())).isEqualTo(CODEC.shape());
    }

    @Test
    void theOrderOfASetReachesNeitherItsBytesNorWhatIsRead() {
        TupleCodec<Tags> codec = Codecs.NEWEST.of(Tags.class);
        Bytes encoded = codec.encode(new Tags(new LinkedHashSet<>(List.of("c", "a", "b"))));
        assertThat(encoded).isEqualTo(codec.encode(new Tags(new LinkedHashSet<>(List.of("b", "c", "a")))));
        assertThat(codec.decode(encoded).tags()).containsExactly("a", "b", "c");
    }

    @Test
    void onlyKeysKeepTheirTrailingZeros() {
        Seat seat = new Seat("", 0, Optional.empty());
        assertThat(Codecs.NEWEST.of(Seat.class).encode(seat)).isEqualTo(hex("0200"));
        assertThat(Codecs.NEWEST.of(Seat.class).decode(hex("0200"))).isEqualTo(seat);
        assertThat(Codecs.NEWEST.key(Seat.class).encode(seat)).isEqualTo(hex("0200 14 00"));
    }

    @Test
    void aProjectionWritesTheKeyOfARow() {
        Projection<Seat> projection = Codecs.NEWEST.projection(Seat.class, SeatKey.class);
        Seat seat = new Seat("hamlet", 12, Optional.of("aisle"));
        TupleWriter out = new TupleWriter();
        projection.write(out, seat);
        assertThat(out.toBytes()).isEqualTo(Codecs.NEWEST.key(SeatKey.class).encode(new SeatKey(12, "hamlet")));
        assertThat(projection.get(seat, 0)).isEqualTo(12);
        assertThatThrownBy(() -> Codecs.NEWEST.projection(Tags.class, List.of("tags")))
                .hasMessageStartingWith("Tags.tags cannot be in a key");
        assertThatThrownBy(() -> Codecs.NEWEST.projection(Tags.class, SeatKey.class))
                .hasMessage("the key SeatKey needs a field int number in Tags");
    }

    @Test
    void badValuesAndInputHaveTheirPinnedMessages() {
        TupleCodec<Seat> codec = Codecs.NEWEST.of(Seat.class);
        assertThatThrownBy(() -> codec.encode(new Seat("a", 1, null)))
                .hasMessage("field note: null cannot be stored; use an Optional");
        assertThatThrownBy(() -> codec.encode(new Seat("a" + (char) 0xd800, 1, Optional.empty())))
                .hasMessage("field show: the text has a lone surrogate at index 1");
        assertRefused(codec, "15 01", "field show: expected a string, but found type code 21");
        assertRefused(codec, "02 61", "field show: the input ends within an element");
        assertRefused(codec, "02 c0 80 00", "field show: the string is not UTF-8");
        assertRefused(codec, "0200 1880000000", "field number: 2147483648 is not between -2147483648 and 2147483647");
        assertRefused(codec, "0200 13fe", "the number is negative");
        assertRefused(codec, "0200 150d", "the constructor threw ArithmeticException");
        assertRefused(codec, "0200 14 00 14", "there are more fields than this version knows");
        assertRefused(
                Codecs.NEWEST.of(Tags.class), "05 0200 0200 00", "field tags: a set or a map has the same key twice");
        assertRefused(Codecs.NEWEST.of(Samples.Payment.class), "02 1b 00", "this version has no record \"\\u001b\"");
        assertRefused(CODEC, "0200", "field id: the value is missing");
        assertRefused(
                Codecs.NEWEST.lenient().of(Tags.class),
                "0500" + "05".repeat(100_000),
                "tuples are nested more than 64 deep");
    }

    private static void assertRefused(TupleCodec<?> codec, String input, String message) {
        assertThatThrownBy(() -> codec.decode(hex(input)))
                .isInstanceOf(CodecException.class)
                .hasMessage(message);
    }

    record Tree(List<Tree> children) {}

    record Letter(StringBuilder value) {}

    record Priced(BigDecimal price) {}

    @Test
    void aDecimalWithAHugeScaleIsNeitherWrittenNorRead() {
        TupleCodec<Priced> codec = Codecs.NEWEST.of(Priced.class);
        Priced tiny = new Priced(new BigDecimal("1E-1000"));
        Bytes huge =
                new TupleWriter().begin().integer(1).integer(-999_999_999).end().toBytes();

        assertThat(codec.decode(codec.encode(tiny))).isEqualTo(tiny);
        assertThatThrownBy(() -> codec.encode(new Priced(new BigDecimal("1E-1001"))))
                .isInstanceOf(CodecException.class)
                .hasMessageContaining("the scale of the decimal is 1001, and must be from -1000 to 1000");
        assertThatThrownBy(() -> codec.decode(huge))
                .isInstanceOf(CodecException.class)
                .hasMessageContaining("-999999999");
    }

    record Twice(Optional<Optional<String>> text) {}

    @Test
    void typesThatCannotBeStoredAreNamed() {
        assertThatThrownBy(() -> Codecs.NEWEST.of(Tree.class)).hasMessageContainingAll("Tree.children", "recursive");
        assertThatThrownBy(() -> Codecs.NEWEST.of(Letter.class))
                .hasMessageStartingWith("Letter.value cannot be stored: StringBuilder");
        assertThatThrownBy(() -> Codecs.NEWEST.of(Twice.class)).hasMessageContaining("an Optional of an Optional");
        assertThatThrownBy(() -> Codecs.NEWEST.key(Priced.class))
                .hasMessageStartingWith("Priced.price cannot be in a key");
    }

    interface Request<R> {}

    interface Call<R> extends Request<R> {}

    record Batch<T>(List<T> items, Optional<String> label) {}

    record Ask() implements Call<Batch<SeatKey>> {}

    @Test
    void aGenericResultIsFoundThroughTheInterfacesOfItsRequest() {
        TupleCodec<Object> codec = Codecs.NEWEST.of(Codecs.typeArgument(Ask.class, Request.class));
        Bytes encoded = codec.encode(new Batch<>(List.of(new SeatKey(1, "a")), Optional.of("b")));
        assertThat(encoded).isEqualTo(hex("05 05 1501 026100 00 00 026200"));
        assertThat(codec.decode(encoded)).hasToString("Batch[items=[SeatKey[number=1, show=a]], label=Optional[b]]");
    }

    @Test
    void damagedInputIsRefusedWithOneExceptionOrGivesAValueThatCanBeStored() {
        assertThat(fuzz(Codecs.NEWEST.lenient().of(Everything.class), PINNED)).isBetween(100, 19_000);
        TupleCodec<Shape> shapes = Codecs.NEWEST.of(Shape.class);
        assertThat(fuzz(shapes, shapes.encode(CODEC.shape()))).isBetween(100, 19_000);
    }

    /** Returns how many of the damaged inputs were accepted. */
    private static <T> int fuzz(TupleCodec<T> codec, Bytes intact) {
        Random random = new Random(1);
        int refused = 0;
        for (int run = 0; run < 20_000; run++) {
            byte[] input = intact.toArray();
            int at = random.nextInt(input.length);
            switch (random.nextInt(3)) {
                case 0 -> input[at] = (byte) random.nextInt();
                case 1 -> input[at] = (byte) random.nextInt(0x31);
                default -> {
                    int from = random.nextInt(input.length);
                    System.arraycopy(input, from, input, at, random.nextInt(input.length - Math.max(at, from)));
                }
            }
            T value;
            try {
                value = codec.decode(Bytes.wrap(input, 0, run % 10 == 0 ? at : input.length));
            } catch (CodecException e) {
                refused++;
                continue;
            }
            assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
        }
        return 20_000 - refused;
    }
}
