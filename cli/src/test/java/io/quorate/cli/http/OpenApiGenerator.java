package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.manual.ManualPage;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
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

    /** Generates a Java client with Jackson 2, and compiles it with a program of {@code src/test/programs/openapi}. */
    URLClassLoader compile(String program) throws IOException, InterruptedException {
        run("generate -i api.json -g java --library apache-httpclient -p openApiNullable=false,useJakartaEe=true");
        return compile(
                program,
                Stream.of("jackson-core", "jackson-databind", "jackson-datatype-jsr310", "jakarta.annotation-api")
                        .map(library -> TOOLS.resolve(library + ".jar"))
                        .toList());
    }

    /** Does the same with the manual's command, and so with the generator's default library. */
    URLClassLoader compileAsTheManual(String program) throws IOException, InterruptedException {
        String command = "$ openapi-generator-cli ";
        String line = ManualPage.of("docs/http-api.md")
                .text()
                .lines()
                .filter(each -> each.startsWith(command))
                .findFirst()
                .orElseThrow();
        run(line.substring(command.length()).replace("bank.json", "api.json"));
        try (Stream<Path> libraries = Files.list(TOOLS.resolve("default"))) {
            return compile(program, libraries.toList());
        }
    }

    private URLClassLoader compile(String program, List<Path> libraries) throws IOException {
        List<String> classPath = new ArrayList<>();
        List<URL> urls = new ArrayList<>(List.of(out.toUri().toURL()));
        for (Path library : libraries) {
            classPath.add(library.toString());
            urls.add(library.toUri().toURL());
        }
        classPath.add(System.getProperty("java.class.path"));
        String[] options = {
            "-proc:none",
            "-cp",
            String.join(File.pathSeparator, classPath),
            "-sourcepath",
            out + "/src/main/java",
            "-d",
            out.toString(),
            "src/test/programs/openapi/" + program + ".java"
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
                .isZero();
        return new URLClassLoader(urls.toArray(URL[]::new), OpenApiGenerator.class.getClassLoader());
    }
}
