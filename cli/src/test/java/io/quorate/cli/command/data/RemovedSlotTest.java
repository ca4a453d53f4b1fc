package io.quorate.cli.command.data;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.Main;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import java.io.FilterWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A reader, by a slot or without, whose shard is made anew between two of its reads. */
@Tag("integration")
class RemovedSlotTest {
    @TempDir
    private Path directory;

    private void create(String entries, String at) throws IOException {
        run("shards create events --application log --replicas 1" + at);
        run("slots create events reader" + at);
        run("log append events --input " + Files.writeString(directory.resolve("input"), entries) + at);
    }

    @Test
    @Timeout(120)
    void logTailPrintsNothingOfAnotherShardOfThatName() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory)) {
            nodes.start(1);
            String at = " --server " + nodes.address(1);
            run("init" + at);
            create("former\n", at);
            assertEndsOnceReplaced("present\n".repeat(20), " --slot reader", at);
            replace("former\n", at);
            assertEndsOnceReplaced("present\n", "", at); // never as long as the former
        }
    }

    private void replace(String entries, String at) throws IOException {
        run("shards remove events --yes" + at);
        create(entries, at);
    }

    private void assertEndsOnceReplaced(String entries, String options, String at) {
        StringWriter out = new StringWriter();
        Writer reader = new FilterWriter(out) {
            @Override
            public void write(String text, int offset, int length) throws IOException {
                super.write(text, offset, length);
                if (text.contains("former")) {
                    replace(entries, at);
                } else if (text.contains("present")) {
                    throw new IOException("ends the command, which would follow for ever");
                }
            }
        };
        StringWriter err = new StringWriter();

        int status = Main.commandLine(new PrintWriter(reader, true), new PrintWriter(err, true))
                .execute(("log tail events --follow --json --timeout 60s" + options + at).split(" "));

        assertThat(out.toString() + err)
                .contains("former", "was removed with its slots")
                .doesNotContain("present");
        assertThat(status).isEqualTo(ExitCode.NOT_FOUND.status());
    }
}
