package io.quorate.tests.kit;

import io.quorate.tests.kit.machine.MachineAgent;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A JVM that applies histories under {@link Conditions}, until it is closed or this JVM ends. A request and its reply are files, because
 * the application may print, and a byte on its standard input announces each request. Not thread-safe.
 */
final class AnotherJvm implements AutoCloseable {
    static final String REQUEST = "request";
    static final String REPLY = "reply";

    /** Exists once the JVM has found the application's class. A failure before that is not the application's. */
    static final String STARTED = "started";

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final long POLL_NANOS = 100_000;
    private static final long LONGEST_POLL_NANOS = 10_000_000;

    /** The conditions set the defaults again. These options are for what reads the properties. */
    private static final List<String> OPTIONS = List.of(
            "-XX:ActiveProcessorCount=" + (Runtime.getRuntime().availableProcessors() + 1),
            "-Duser.language=tr",
            "-Duser.country=TR",
            "-Duser.timezone=Pacific/Chatham",
            "-Duser.name=another-user",
            "-Dfile.encoding=ISO-8859-1",
            "-Dline.separator=\r\n");

    /** These may choose a garbage collector, and a JVM refuses to start with two. */
    private static final List<String> OPTION_VARIABLES =
            List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    /**
     * What came of a request.
     *
     * @param fingerprints one for each history
     * @param transcripts the same in full, if the request asked for that
     * @param hashedEnums true if the application has used the hash code of an enum constant in this JVM
     * @param clockCallers who read the clock in the last history, if the conditions were seeded
     * @param randomCallers who drew random numbers, likewise
     */
    record Reply(
            List<Integer> fingerprints,
            List<Transcript> transcripts,
            boolean hashedEnums,
            List<String> clockCallers,
            List<String> randomCallers) {
        Bytes encode() {
            return new Encoder()
                    .list(fingerprints, Encoder::i32)
                    .list(transcripts, (out, transcript) -> transcript.write(out))
                    .flag(hashedEnums)
                    .list(clockCallers, Encoder::text)
                    .list(randomCallers, Encoder::text)
                    .toBytes();
        }

        static Reply read(Decoder in) {
            return new Reply(
                    in.list(Decoder::i32),
                    in.list(Transcript::read),
                    in.flag(),
                    in.list(Decoder::text),
                    in.list(Decoder::text));
        }
    }

    private final ScratchDirectory scratch = new ScratchDirectory();
    private final Path directory = scratch.make("exchange");
    private final Process process;

    /**
     * Starts the JVM, without waiting for it.
     *
     * @param otherHashes true if all identity hash codes are to be equal, and those of enum constants are to fall instead of rising
     */
    AnotherJvm(boolean otherHashes) {
        Path agent = directory.resolve("agent.jar");
        List<String> options = new ArrayList<>(OPTIONS);
        if (OPTION_VARIABLES.stream().allMatch(name -> System.getenv(name) == null)) {
            options.add("-XX:+UseSerialGC");
        }
        options.add("-javaagent:" + agent + (otherHashes ? "=descending" : ""));
        if (otherHashes) {
            options.addAll(List.of("-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=2"));
        }
        try {
            MachineAgent.writeJar(agent);
            process = ForkedJvm.start(
                    ForkedReplica.class,
                    options,
                    Map.of("HOSTNAME", "another-host", "USER", "another-user"),
                    List.of(directory.toString()),
                    directory.resolve("log"));
        } catch (IOException e) {
            scratch.close();
            throw new UncheckedIOException("cannot start another JVM; .otherJvms(0) does without", e);
        }
    }

    Reply apply(Class<?> application, Conditions conditions, List<History> histories, boolean inFull) {
        Encoder request = new Encoder().text(application.getName()).flag(inFull);
        conditions.write(request);
        request.list(histories, (out, history) -> history.write(out));
        Path reply = directory.resolve(REPLY);
        try {
            Files.write(directory.resolve(REQUEST), request.toBytes().toArray());
            announce();
            await(reply);
            Bytes bytes = Bytes.wrap(Files.readAllBytes(reply));
            Files.delete(reply);
            return Decoder.decode("reply of another JVM", bytes, Reply::read);
        } catch (IOException e) {
            throw new UncheckedIOException("exchange with another JVM", e);
        }
    }

    private void announce() throws IOException {
        try {
            process.getOutputStream().write(1);
            process.getOutputStream().flush();
        } catch (IOException ended) {
            throw failure();
        }
    }

    private void await(Path reply) throws IOException {
        long began = System.nanoTime();
        while (!Files.exists(reply)) {
            long waited = System.nanoTime() - began;
            if (!process.isAlive()) {
                throw failure();
            }
            if (waited > TIMEOUT.toNanos() || Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException(
                        "stopped waiting for the other JVM after " + TimeUnit.NANOSECONDS.toSeconds(waited) + " s");
            }
            LockSupport.parkNanos(Math.min(LONGEST_POLL_NANOS, POLL_NANOS + waited / 16));
        }
    }

    private RuntimeException failure() throws IOException {
        String ending = "exit code " + ForkedJvm.await(process) + ":" + System.lineSeparator()
                + new String(Files.readAllBytes(directory.resolve("log")), StandardCharsets.ISO_8859_1);
        return Files.exists(directory.resolve(STARTED))
                ? new BrokenRule(Finding.DIFFERS_BETWEEN_JVMS, "another JVM failed with " + ending)
                : new IllegalStateException("the check could not start the application in another JVM. That needs its"
                        + " class on the class path, and the module java.instrument; .otherJvms(0) does without. The"
                        + " JVM ended with " + ending);
    }

    /** Lets the JVM end by itself, so that libraries delete their temporary files. */
    @Override
    public void close() {
        try {
            process.getOutputStream().close();
            process.waitFor(1, TimeUnit.SECONDS);
        } catch (IOException ended) {
            process.destroy();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly().onExit().join();
            scratch.close();
        }
    }
}
