package io.quorate.cli.command.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.text.CountedStreams;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class ByteProgressTest {
    @Test
    void aCopyKeepsItsBytesAndReportsEveryFiveSeconds() throws IOException {
        byte[] content = {0, -1, 2, 3, 4, 5, 6, 7, 8, 9, 10};
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        List<String> read = new ArrayList<>();
        List<String> written = new ArrayList<>();
        LongSupplier secondPerByte = () -> TimeUnit.SECONDS.toNanos(copy.size());
        try (InputStream in = CountedStreams.reading(
                        new ByteArrayInputStream(content), new ByteProgress(read::add, secondPerByte));
                OutputStream out = CountedStreams.writing(copy, new ByteProgress(written::add, secondPerByte))) {
            for (int next = in.read(); next >= 0; next = in.read()) {
                out.write(next);
            }
        }
        assertThat(copy.toByteArray()).isEqualTo(content);
        assertThat(read).containsExactly(Amount.size(6), Amount.size(11));
        assertThat(written).containsExactly(Amount.size(5), Amount.size(10));
    }
}
