package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a test method of any module against a patched class. It takes a JVM of its own, because native libraries cannot be loaded twice.
 * Of JUnit's features it supports {@code BeforeAll} or {@code BeforeEach}, and {@code TempDir}.
 *
 * @param module the module whose tests contain the class
 * @param className the test class's qualified name
 */
record PatchedTestRun(String module, String className) {
    private static final String FAILURE = "failure.txt";

    /** Returns what the method threw, or an empty string if it passed. */
    String failureOf(String method, Patch bug, Path directory) throws IOException, InterruptedException {
        return failureOf(method, List.of(bug), directory);
    }

    /** The same for a bug that takes several patches. */
    String failureOf(String method, List<Patch> bug, Path directory) throws IOException, InterruptedException {
        String classPath = System.getProperty("java.class.path");
        Path sources = Path.of("..", module, "src/test/java");
        Path test = sources.resolve(className.replace('.', '/') + ".java");
        PatchedBuild.compile(
                bug, List.of("-cp", classPath, "-sourcepath", sources.toString(), test.toString()), directory);
        Path log = directory.resolve("output.log");
        Process run = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dquorate.shrinkSeconds=0",
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        directory + File.pathSeparator + classPath,
                        PatchedTestRun.class.getName(),
                        className,
                        method,
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(run.waitFor(5, TimeUnit.MINUTES) && run.exitValue() == 0)
                    .as("%s", Files.readString(log))
                    .isTrue();
            return Files.readString(directory.resolve(FAILURE));
        } finally {
            run.descendants().forEach(ProcessHandle::destroyForcibly);
            run.destroyForcibly();
        }
    }

    /** Takes the class, the method and the directory. */
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        Path directory = Path.of(arguments[2]);
        String failure = "";
        try {
            invoke(Class.forName(arguments[0]), arguments[1], Files.createDirectory(directory.resolve("data")));
        } catch (InvocationTargetException e) {
            failure = e.getCause().toString();
        }
        Files.writeString(directory.resolve(FAILURE), failure);
        Runtime.getRuntime().halt(0);
    }

    private static void invoke(Class<?> type, String name, Path data) throws ReflectiveOperationException {
        Constructor<?> constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        Object test = constructor.newInstance();
        for (Field field : Stream.of(type, type.getSuperclass())
                .flatMap(owner -> Stream.of(owner.getDeclaredFields()))
                .toList()) {
            if (field.isAnnotationPresent(TempDir.class)) {
                field.setAccessible(true);
                field.set(test, data);
            }
        }
        List<Method> all = Arrays.asList(type.getDeclaredMethods());
        for (Method method : Stream.concat(
                        all.stream()
                                .filter(each -> each.isAnnotationPresent(BeforeAll.class)
                                        || each.isAnnotationPresent(BeforeEach.class)),
                        all.stream().filter(each -> each.getName().equals(name)))
                .toList()) {
            method.setAccessible(true);
            method.invoke(
                    test, Collections.nCopies(method.getParameterCount(), data).toArray());
        }
    }
}
