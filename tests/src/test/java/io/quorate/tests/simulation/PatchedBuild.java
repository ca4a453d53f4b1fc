package io.quorate.tests.simulation;

import io.quorate.statemachine.cluster.status.LeaderChoice;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Loads second copies of a model and of the packages that it runs, in which some classes are compiled from patched sources. */
public final class PatchedBuild extends ClassLoader {
    /** Replaces text that occurs exactly once in a source file. Differences in white space are ignored. */
    public record Patch(Path source, String before, String after) {
        /** Patches a class of a module's main code, given by its qualified name. */
        public static Patch ofMain(String module, String className, String before, String after) {
            return new Patch(
                    Path.of("..", module, "src/main/java", className.replace('.', '/') + ".java"), before, after);
        }

        /** Patches a class of this module's tests, given by its qualified name. */
        public static Patch ofTest(String className, String before, String after) {
            return new Patch(Path.of("src/test/java", className.replace('.', '/') + ".java"), before, after);
        }

        String applyTo(String text) {
            Matcher matcher = Pattern.compile(
                            Arrays.stream(before.replaceAll("\\s", "").split(""))
                                    .map(Pattern::quote)
                                    .collect(Collectors.joining("\\s*")))
                    .matcher(text);
            long matches = matcher.results().count();
            if (matches != 1) {
                throw new IllegalStateException("the patch no longer applies: " + source.getFileName() + " has '"
                        + before + "' " + matches + " times instead of once; adapt it in PlantedBug");
            }
            return matcher.replaceFirst(Matcher.quoteReplacement(after));
        }
    }

    private final List<String> copied;
    private final Path directory;

    private PatchedBuild(List<Class<?>> copied, Path directory) {
        super(PatchedBuild.class.getClassLoader());
        this.copied = copied.stream().map(type -> type.getPackageName() + ".").toList();
        this.directory = directory;
    }

    /**
     * Compiles the patched files into a directory, and returns a model that uses them.
     *
     * @param model a public class with a public constructor without parameters
     * @param cores a class of each other package that is patched, or that uses a patched one on the model's behalf
     */
    @SuppressWarnings("unchecked") // The copy implements the same interface as the original.
    public static Consumer<Simulator> load(
            Class<? extends Consumer<Simulator>> model, List<Class<?>> cores, List<Patch> patches, Path directory)
            throws IOException, ReflectiveOperationException {
        List<Class<?>> copied = new ArrayList<>(cores);
        copied.add(model);
        compile(patches, List.of("-cp", classPath(copied)), Files.createDirectories(directory));
        Class<?> copy = new PatchedBuild(copied, directory).loadClass(model.getName());
        return (Consumer<Simulator>) copy.getConstructor().newInstance();
    }

    static void compile(List<Patch> patches, List<String> options, Path directory) throws IOException {
        Map<Path, String> sources = new TreeMap<>();
        for (Patch patch : patches) {
            sources.putIfAbsent(patch.source(), Files.readString(patch.source()));
            sources.put(patch.source(), patch.applyTo(sources.get(patch.source())));
        }
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8", "-d", directory.toString()));
        arguments.addAll(options);
        for (Map.Entry<Path, String> source : sources.entrySet()) {
            arguments.add(Files.writeString(directory.resolve(source.getKey().getFileName()), source.getValue())
                    .toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        if (ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new)) != 0) {
            throw new IllegalStateException(
                    "the patch no longer compiles; adapt it in PlantedBug\n" + errors.toString(StandardCharsets.UTF_8));
        }
    }

    private static String classPath(List<Class<?>> copied) {
        return Stream.concat(copied.stream(), Stream.of(Bytes.class, PeerId.class, LeaderChoice.class))
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .map(location -> Path.of(URI.create(location.toString())).toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (copied.stream().noneMatch(name::startsWith)) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : findClass(name);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String file = name.replace('.', '/') + ".class";
        Path patched = directory.resolve(file);
        try (InputStream in = Files.exists(patched)
                ? Files.newInputStream(patched)
                : getParent().getResourceAsStream(file)) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] code = in.readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
