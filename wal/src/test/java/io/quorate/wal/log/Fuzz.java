package io.quorate.wal.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** What decoders are fed with: forms that were cut, lengthened, changed or replaced by noise. */
public final class Fuzz {
    private static final byte[] TELLING = {0, 1, 127, -128, -1, ' ', '\n', '-', '.', '/', '9'};

    private final RandomGenerator random;

    public Fuzz(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /** Reads something. */
    public interface Reading {
        void run() throws IOException;
    }

    /** It ends well, or with one of the named refusals, which says why. */
    public static void readsOrRefuses(Reading reading, Class<?>... refusals) {
        try {
            reading.run();
        } catch (IOException | RuntimeException e) {
            assertThat(e).isInstanceOfAny(refusals).hasMessageMatching("(?s).{10,}");
        }
    }

    /** Other bytes, of any length. */
    public Bytes broken(Bytes whole) {
        int length = whole.length();
        return switch (random.nextInt(8)) {
            case 0 -> noise(random.nextInt(2 * length));
            case 1, 2 -> whole.slice(0, random.nextInt(length));
            case 3 -> Logs.embed(Bytes.EMPTY, whole, noise(1 + random.nextInt(40)));
            default -> changed(whole, 0, length);
        };
    }

    private Bytes noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** As many bytes, of which some between two offsets are others. */
    public Bytes changed(Bytes whole, int from, int to) {
        byte[] bytes = whole.toArray();
        while (Bytes.wrap(bytes).equals(whole) || random.nextInt(3) == 0) {
            int at = random.nextInt(from, to);
            if (random.nextBoolean()) {
                bytes[at] ^= (byte) (1 << random.nextInt(8));
            } else {
                Arrays.fill(
                        bytes,
                        at,
                        Math.min(to, at + (1 << random.nextInt(4))),
                        TELLING[random.nextInt(TELLING.length)]);
            }
        }
        return Bytes.wrap(bytes);
    }

    /** Of a form that ends with the CRC32C of all before: broken, and that made right again. */
    public Bytes forged(Bytes whole) {
        Bytes broken = broken(whole);
        return broken.length() < Integer.BYTES ? broken : summed(broken, 0, broken.length());
    }

    /** The bytes between two offsets end with the CRC32C of the others there. */
    public static Bytes summed(Bytes bytes, int from, int to) {
        int at = to - Integer.BYTES;
        return Bytes.wrap(ByteBuffer.wrap(bytes.toArray())
                .putInt(at, bytes.crc32c(from, at - from))
                .array());
    }
}
