package io.quorate.statemachine.raft.compat;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentChannelTest {
    @Test
    void itsSizeAndPositionAreThoseOfTheFile(@TempDir Path directory) throws IOException {
        Random random = new Random(1);
        FileChannel file = FileChannel.open(directory.resolve("segment"), CREATE, WRITE);
        file.write(ByteBuffer.allocate(8));

        try (SegmentChannel channel = new SegmentChannel(file)) {
            for (int step = 0; step < 500; step++) {
                switch (random.nextInt(4)) {
                    case 0 -> channel.write(ByteBuffer.allocate(random.nextInt(100)));
                    case 1 -> channel.write(ByteBuffer.allocate(random.nextInt(100)), random.nextInt(300));
                    case 2 -> channel.position(random.nextInt(300));
                    default -> channel.truncate(random.nextInt(300));
                }
                assertThat(channel.size()).as("step %d", step).isEqualTo(file.size());
                assertThat(channel.position()).as("step %d", step).isEqualTo(file.position());
            }
        }

        assertThat(file.isOpen()).isFalse();
    }
}
