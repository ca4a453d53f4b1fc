package io.quorate.wal.transfer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.transfer.CheckpointOffer.Part;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckpointOfferTest {
    @Test
    void aFileNameCannotLeadOutOfTheDirectory() {
        for (String name : List.of("../x", "/x", "a/../../x", "")) {
            assertThatThrownBy(() -> new Part(name, 1)).hasMessageContaining("invalid name");
        }
    }

    @Test
    void anOfferThatIsCutOffIsRefused() {
        Bytes whole = new CheckpointOffer(1, 2, 40, Bytes.utf8("note"), List.of(new Part("a", 4))).encode();
        for (int length = 0; length < whole.length(); length++) {
            Bytes cut = whole.slice(0, length);
            assertThatThrownBy(() -> CheckpointOffer.decode(cut)).isInstanceOf(CorruptFormatException.class);
        }
    }
}
