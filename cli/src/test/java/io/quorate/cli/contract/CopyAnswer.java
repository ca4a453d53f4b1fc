package io.quorate.cli.contract;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** How a command with {@code --json} ended. */
record CopyAnswer(CommandRun run) {
    static CopyAnswer of(LocalCluster site, String line) {
        return new CopyAnswer(site.attempt(line + " --json", progress -> {}));
    }

    boolean succeeded() {
        return run.status() == ExitCode.OK.status();
    }

    boolean isRefused() {
        return run.status() == ExitCode.REFUSED.status();
    }

    /** Returns the answer of a command that must have succeeded. */
    CopyAnswer required() {
        if (!succeeded()) {
            throw new AssertionError("the command failed: " + run);
        }
        return this;
    }

    /** Returns the answer of a restore, whose exit code must say whether it is complete. */
    CopyAnswer restored() {
        if (run.status() != (flag("complete") ? ExitCode.OK : ExitCode.PARTLY).status()) {
            throw new AssertionError("the restore has the wrong exit code: " + run);
        }
        return this;
    }

    long number(String field) {
        return json().required(field).asLong();
    }

    boolean flag(String field) {
        return json().required(field).asBoolean();
    }

    List<String> warnings() {
        List<String> lines = new ArrayList<>();
        json().path("warnings").forEach(line -> lines.add(line.asString()));
        json().path("notCarriedOver").forEach(line -> lines.add(line.asString()));
        return lines;
    }

    boolean warnsOf(String subject) {
        return warnings().stream().anyMatch(line -> line.contains(subject));
    }

    private JsonNode json() {
        return LocalCluster.ONE_OBJECT.readTree(run.out());
    }
}
