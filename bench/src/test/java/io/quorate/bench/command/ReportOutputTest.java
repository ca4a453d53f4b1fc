package io.quorate.bench.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command
class ReportOutputTest {
    @TempDir
    Path temp;

    @Mixin
    private ReportOutput output;

    private final StringWriter printed = new StringWriter();
    private final CommandLine command = new CommandLine(this).setOut(new PrintWriter(printed));

    @Test
    void filesAreReplacedAndTheTextIsPrinted() throws IOException {
        Path json = Files.writeString(temp.resolve("out.json"), "an older, longer report");
        Path html = temp.resolve("out.html");
        command.parseArgs("--json=" + json, "--html=" + html);
        output.print("table", "{}", () -> "<html/>");

        assertThat(printed).hasToString("table\n");
        assertThat(json).hasContent("{}");
        assertThat(html).hasContent("<html/>");
    }

    @Test
    void jsonWithoutAFileReplacesTheText() throws IOException {
        command.parseArgs("--json");
        output.print("table", "{}", () -> "<html/>");

        assertThat(printed).hasToString("{}\n");
    }

    @Test
    void aReportThatCannotBeWrittenIsRefusedBeforeAnythingRuns() {
        Path nowhere = temp.resolve("missing/out.json");

        assertThatThrownBy(() -> command.parseArgs("--json=" + nowhere)).hasMessageContaining(nowhere.toString());
    }
}
