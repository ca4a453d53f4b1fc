package io.quorate.statemachine.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowDigestTest {
    /** Replicas of different releases compare these digests, so the definition must hold wherever the buffer ends. */
    @ParameterizedTest
    @CsvSource({"0, 1", "20000, 4", "5000, 300", "100, 30000"})
    void itIsTheSha256OfTheLengthAndTheBytesOfEachKeyAndValue(int rows, int maxLength) throws NoSuchAlgorithmException {
        SplittableRandom random = new SplittableRandom(rows);
        byte[] noise = new byte[2 * maxLength];
        random.nextBytes(noise);
        MessageDigest expected = MessageDigest.getInstance("SHA-256");
        RowDigest digest = new RowDigest();

        for (int row = 0; row < rows; row++) {
            Bytes key = Bytes.wrap(noise, random.nextInt(maxLength), random.nextInt(maxLength));
            Bytes value = Bytes.wrap(noise, random.nextInt(maxLength), random.nextInt(maxLength));
            digest.add(key, value);
            for (Bytes part : List.of(key, value)) {
                expected.update(ByteBuffer.allocate(4).putInt(part.length()).array());
                expected.update(part.toArray());
            }
        }

        assertThat(digest.finish()).isEqualTo(HexFormat.of().formatHex(expected.digest()));
    }
}
