package io.quorate.statemachine.shard.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.shard.transport.EngineMethods.Frame;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageAssemblerTest {
    private final List<Bytes> messages = new ArrayList<>();

    private static Frame frame(String hex) {
        return Frame.of(List.of(Bytes.wrap(HexFormat.of().parseHex(hex))));
    }

    @Test
    void waitingMessagesShareAFrame() throws IOException {
        FrameQueue queue = new FrameQueue();
        List<Bytes> sent = List.of(Bytes.utf8("a"), Bytes.EMPTY, Bytes.utf8("bc"));
        sent.forEach(queue::add);
        new MessageAssembler().read(queue.take(), messages::add);
        assertThat(messages).isEqualTo(sent);
        assertThat(queue.bytes()).isZero();
    }

    @Test
    void aPingMayComeInTheMiddleOfAMessage() throws IOException {
        MessageAssembler assembler = new MessageAssembler();
        assertThat(assembler.read(frame("0000000261"), messages::add)).isTrue();
        assertThat(assembler.read(Frame.PING, messages::add)).isFalse();
        assertThat(assembler.read(frame("62"), messages::add)).isTrue();
        assertThat(messages).containsExactly(Bytes.utf8("ab"));
    }

    @Test
    void aLengthThatIsCutOffOrOutOfRangeIsRefused() {
        for (String hex : List.of("0000", "ffffffff", "02000001")) {
            assertThatThrownBy(() -> new MessageAssembler().read(frame(hex), messages::add))
                    .isInstanceOf(CorruptFormatException.class);
        }
    }
}
