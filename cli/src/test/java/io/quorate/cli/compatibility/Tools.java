package io.quorate.cli.compatibility;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the programs that tests of a release need. They are looked for in the directory QUORATE_TOOLS, and then on the PATH. */
record Tools(Path directory, Map<String, String> environment) {
    Process start(String name, Object... arguments) throws IOException {
        return builder(name, arguments)
                .redirectErrorStream(true)
                .redirectOutput(logOf(name).toFile())
                .start();
    }

    Path logOf(String name) {
        return directory.resolve(Path.of(name).getFileName() + ".log");
    }

    /** Returns the output of a program, which must succeed. */
    String run(String name, Object... arguments) throws IOException, InterruptedException {
        UserProgram.awaitSuccess(start(name, arguments), logOf(name));
        return Files.readString(logOf(name));
    }

    private ProcessBuilder builder(String name, Object... arguments) {
        Optional<String> tools = Optional.ofNullable(System.getenv("QUORATE_TOOLS"));
        List<String> command =
                new ArrayList<>(List.of(tools.map(bin -> Path.of(bin).resolve(name))
                        .filter(Files::isExecutable)
                        .map(Path::toString)
                        .orElse(name)));
        Stream.of(arguments).map(String::valueOf).forEach(command::add);
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        tools.ifPresent(bin -> builder.environment().merge("PATH", File.pathSeparator + bin, String::concat));
        return builder;
    }
}
