package io.quorate.cli.plugin;

import java.io.IOException;
import java.nio.file.Path;

/** Applications cannot be loaded from a jar or directory. The message begins with its path. */
public final class ApplicationJarException extends IOException {
    private static final long serialVersionUID = 1;

    ApplicationJarException(Path source, String problem) {
        super(source + " " + problem);
    }

    ApplicationJarException(Path source, String problem, Throwable cause) {
        super(source + " " + problem, cause);
    }
}
