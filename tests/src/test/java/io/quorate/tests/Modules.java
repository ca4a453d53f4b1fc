package io.quorate.tests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the modules of a source tree, for the guards that read source files. */
final class Modules {
    private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");

    private Modules() {}

    /** Returns the directories that the tree's parent pom names, including those in profiles. */
    static Stream<Path> of(Path root) throws IOException {
        return MODULE.matcher(Files.readString(root.resolve("pom.xml")))
                .results()
                .map(match -> root.resolve(match.group(1)))
                .distinct();
    }
}
