package io.quorate.cli.command.support;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A UTF-8 writer that knows whether a terminal shows it. Data that passes unchanged through a pipe is escaped for a terminal. */
public final class StandardOutput extends PrintWriter {
    private static final int FILE_TYPE = 0xf000;
    private static final int CHARACTER_DEVICE = 0x2000;

    private final boolean terminal;

    public StandardOutput(OutputStream out, boolean terminal) {
        super(out, true, StandardCharsets.UTF_8);
        this.terminal = terminal;
    }

    public static StandardOutput ofProcess() {
        return new StandardOutput(System.out, isCharacterDevice());
    }

    boolean isTerminal() {
        return terminal;
    }

    /** {@link System#console} is only the fallback, because it is null when standard input is a pipe, as under {@code xargs}. */
    private static boolean isCharacterDevice() {
        try {
            return ((int) Files.getAttribute(Path.of("/dev/fd/1"), "unix:mode") & FILE_TYPE) == CHARACTER_DEVICE;
        } catch (IOException | UnsupportedOperationException e) {
            return System.console() != null;
        }
    }
}
