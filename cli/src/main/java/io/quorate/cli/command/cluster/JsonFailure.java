package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ErrorReport;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.logging.LogSettings;
import io.quorate.cli.logging.LogSetup;
import io.quorate.topology.NodeId;
import io.quorate.wal.io.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** Reports why a node with a JSON log did not start, or has ended. A collector of such logs drops lines of plain text. */
final class JsonFailure {
    private static final Logger log = LoggerFactory.getLogger(NodeCommand.class);
    private static final int MAX_FILE_BYTES = 4 << 20;

    // These also match in a file that is no valid YAML.
    private static final Pattern JSON_FORMAT =
            Pattern.compile("(?im)^(?!\\s*//)[^#\\n]*\\bformat['\"]?\\s*:\\s*['\"]?json\\b");
    private static final Pattern NODE =
            Pattern.compile("(?m)^\\W*node['\"]?:\\s*['\"]?([a-z0-9][a-z0-9-]{0,30})['\"]?\\s*(?:#.*)?$");

    private JsonFailure() {}

    /** Sets up the JSON log if a file that was refused asks for it, and returns whether it does. */
    static boolean setUpFrom(Path file) {
        String text = Files.isRegularFile(file) ? textOf(file) : "";
        if (!JSON_FORMAT.matcher(text).find()) {
            return false;
        }
        Matcher node = NODE.matcher(text);
        LogSetup.forNode(
                new NodeId(node.find() ? node.group(1) : "unknown"),
                new LogSettings(LogSettings.DEFAULT.level(), LogSettings.Format.JSON));
        return true;
    }

    private static String textOf(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return TextInput.decodeLeniently(in.readNBytes(MAX_FILE_BYTES));
        } catch (IOException unreadable) {
            return "";
        }
    }

    /** Logs the failure, prints it too if the command has {@code --json}, and returns the exit status. */
    static int report(Exception cause, CommandLine line, boolean json) {
        Optional<CommandFailure> known = Failures.known(cause);
        CommandFailure failure =
                known.orElseGet(() -> new CommandFailure(ExitCode.FAILED, "unexpected: " + cause, cause));
        log.atError().setCause(known.isPresent() ? null : cause).log("the node cannot run: {}", failure.getMessage());
        if (json) {
            ErrorReport.report(line, true, failure.code(), failure.getMessage());
        }
        return failure.code().status();
    }
}
