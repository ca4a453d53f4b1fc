package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/** Runs openapi-generator on a document, which it saves as {@code api.json}. The release profile puts the generator into the build directory. */
final class OpenApiGenerator {
    private static final Path TOOLS = Path.of("target/openapi").toAbsolutePath();

    private final Path out;

    OpenApiGenerator(Path directory, String document) throws IOException {
        out = Files.createDirectory(directory.resolve("client"));
        Files.writeString(out.resolve("api.json"), document);
    }

    /** Returns what a command has printed. */
    String run(String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                TOOLS.resolve("openapi-generator-cli.jar").toString()));
        command.addAll(List.of(arguments.split(" ")));
        Path log = out.resolve("generator.log");
        int status = new ProcessBuilder(command)
                .directory(out.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        assertThat(status).as("%s", Files.readString(log)).isZero();
        return Files.readString(log);
    }

    /** Generates a Java client, and compiles it with a program of {@code src/test/programs/openapi}. */
    URLClassLoader compile(String program) throws IOException, InterruptedException {
        run("generate -i api.json -g java --library apache-httpclient -p openApiNullable=false,useJakartaEe=true");
        Path dates = TOOLS.resolve("jackson-datatype-jsr310.jar");
        String classPath = String.join(
                File.pathSeparator,
                System.getProperty("java.class.path"),
                dates.toString(),
                TOOLS.resolve("jakarta.annotation-api.jar").toString());
        String[] options = {
            "-proc:none",
            "-cp",
            classPath,
            "-sourcepath",
            out + "/src/main/java",
            "-d",
            out.toString(),
            "src/test/programs/openapi/" + program + ".java"
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
                .isZero();
        return new URLClassLoader(
                new URL[] {out.toUri().toURL(), dates.toUri().toURL()}, OpenApiGenerator.class.getClassLoader());
    }
}
