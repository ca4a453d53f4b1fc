package io.quorate.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShownOutputTest {
    private static final ShownOutput SHOWN = new ShownOutput("token 1\n...\n3 of 3 nodes up\n");

    @Test
    void addressesPositionsRolesAndFurtherLinesMayDiffer() {
        ShownOutput shown = new ShownOutput("n1 127.0.0.1:7001\n  orders leader    epoch 1 lsn 4  index 4 of 4 raft\n");

        assertThat(shown.isIn("progress\nn1 127.0.0.1:31000\n  orders follower epoch 12 lsn 40 index 8 of 9 raft\n"))
                .isTrue();
        assertThat(SHOWN.isIn("token 1\n3 of 3 nodes up\n")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "token 2\n3 of 3 nodes up",
                "token 1\n2 of 3 nodes up",
                "token 1\n3 of 3 nodes are up",
                "3 of 3 nodes up\ntoken 1",
                "token 1"
            })
    void answersCountsWordsAndTheirOrderMayNot(String printed) {
        assertThat(SHOWN.isIn(printed)).isFalse();
    }

    @Test
    void anOutputBelongsToTheShellBlockBeforeIt(@TempDir Path directory) throws IOException {
        ManualPage page = new ManualPage(Files.writeString(
                directory.resolve("page.md"), "```sh\na\n```\n```sh\nb\n```\nIt prints:\n```text\nc\n```\n"));

        assertThat(page.outputOf("a\n")).isEmpty();
        assertThat(page.outputOf("b\n")).contains(new ShownOutput("c\n"));
    }
}
