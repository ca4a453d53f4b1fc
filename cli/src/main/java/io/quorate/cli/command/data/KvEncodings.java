package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.wal.log.Bytes;
import picocli.CommandLine.Option;

/** How a {@code kv} command reads and prints keys and values. A mixin. */
final class KvEncodings {
    /** The kv application encodes the length of a key in 16 bits. */
    private static final int MAX_KEY_BYTES = 0xffff;

    @Option(
            names = "--key-encoding",
            paramLabel = "ENCODING",
            defaultValue = "text",
            description = "How keys are written: text, hex or base64. Default: ${DEFAULT-VALUE}")
    private Encoding keys;

    @Option(
            names = "--value-encoding",
            paramLabel = "ENCODING",
            defaultValue = "text",
            description = "How values are written: text, hex or base64. Default: ${DEFAULT-VALUE}")
    private Encoding values;

    Encoding keys() {
        return keys;
    }

    Encoding values() {
        return values;
    }

    /**
     * Decodes a key or a prefix.
     *
     * @param name of the argument, for messages
     */
    Bytes key(String name, String text) {
        Bytes key = keys.argument(name, text);
        if (key.length() > MAX_KEY_BYTES) {
            throw new CommandFailure(
                    ExitCode.USAGE, name + " has " + key.length() + " bytes; the limit is " + MAX_KEY_BYTES);
        }
        return key;
    }

    /** @param name of the argument, for messages */
    Bytes value(String name, String text) {
        return values.argument(name, text);
    }
}
