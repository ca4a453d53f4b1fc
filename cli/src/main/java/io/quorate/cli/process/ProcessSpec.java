package io.quorate.cli.process;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** How to start one child process. */
public interface ProcessSpec {
    /** Unique within a cluster. */
    String name();

    List<String> command();

    /** Variables that are added to the inherited environment. */
    Map<String, String> env();

    /** The file that standard output and standard error are appended to. */
    Path log();

    /** A program that does not run on this JVM's class path. */
    record External(String name, List<String> command, Map<String, String> env, Path log) implements ProcessSpec {}
}
