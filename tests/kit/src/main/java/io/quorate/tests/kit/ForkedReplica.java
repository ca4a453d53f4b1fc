package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.tests.kit.machine.FreshClasses;
import io.quorate.tests.kit.machine.SimulatedMachine;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What runs in {@link AnotherJvm}: applies the histories of each request as their leader did, and replies with what it saw. */
final class ForkedReplica {
    /** Tells the simulated machine when the application runs. */
    private static final GuardedApplication.Calls CALLS = new GuardedApplication.Calls() {
        @Override
        public void begin(long entryMillis) {
            SimulatedMachine.enter(entryMillis);
        }

        @Override
        public void end() {
            SimulatedMachine.leave();
        }
    };

    /** The applications that have used the hash code of an enum constant. A static initializer does so only once. */
    private final Set<String> hashingEnums = new HashSet<>();

    private final Path directory;
    private ClassLoader loader = ForkedReplica.class.getClassLoader();

    private ForkedReplica(Path directory) {
        this.directory = directory;
    }

    /** The argument is the directory of the requests and replies. */
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        Thread.currentThread().setName("another-applier");
        Path directory = Path.of(arguments[0]);
        ForkedReplica replica = new ForkedReplica(directory);
        while (System.in.read() >= 0) {
            Bytes request = Bytes.wrap(Files.readAllBytes(directory.resolve(AnotherJvm.REQUEST)));
            Bytes reply = replica.serve(new Decoder("request", request)).encode();
            Path written = Files.write(directory.resolve("unfinished"), reply.toArray());
            Files.move(written, directory.resolve(AnotherJvm.REPLY), StandardCopyOption.ATOMIC_MOVE);
        }
        System.exit(0); // The application may have started threads.
    }

    private AnotherJvm.Reply serve(Decoder request) throws IOException, ReflectiveOperationException {
        String application = request.text();
        boolean inFull = request.flag();
        Conditions conditions = Conditions.read(request);
        ClassLoader shared = ForkedReplica.class.getClassLoader();
        Class<?> type = Class.forName(application, false, shared);
        if (!Files.exists(directory.resolve(AnotherJvm.STARTED))) {
            Files.createFile(directory.resolve(AnotherJvm.STARTED));
        }
        loader = switch (conditions.loading()) {
            case SHARED -> shared;
            case FRESH -> new FreshClasses(type);
            case PREVIOUS -> loader;
        };
        Thread.currentThread().setContextClassLoader(loader);
        List<Integer> fingerprints = new ArrayList<>();
        List<Transcript> transcripts = new ArrayList<>();
        for (History history : request.list(History::read)) {
            conditions.establish();
            Transcript transcript = apply(application, history);
            fingerprints.add(transcript.fingerprint());
            if (inFull) {
                transcripts.add(transcript);
            }
        }
        if (SimulatedMachine.takeHashedEnums()) {
            hashingEnums.add(application);
        }
        return new AnotherJvm.Reply(
                fingerprints,
                transcripts,
                hashingEnums.contains(application),
                SimulatedMachine.clockCallers(),
                SimulatedMachine.randomCallers());
    }

    private Transcript apply(String application, History history) {
        Subject subject = new Subject(
                () -> make(application),
                MemoryStateStores::new,
                Path.of("forked"),
                given -> new GuardedApplication(given, CALLS));
        List<Observation> steps = new ArrayList<>();
        try (Replay replay = new Replay(subject, history)) {
            while (replay.hasNext()) {
                if (replay.replica().hasOwnState() && replay.nextBatch() == (history.size() + 1) / 2) {
                    replay.checkpoint(true); // A save may depend on the machine too.
                    replay.crash(subject.newInstance());
                }
                steps.add(replay.nextAsLeader());
            }
            return new Transcript(steps, Optional.empty());
        } catch (BrokenRule broken) {
            return new Transcript(steps, Optional.of(broken.getMessage()));
        } catch (RuntimeException | LinkageError e) {
            return new Transcript(steps, Optional.of(e.getCause() == null ? e.toString() : e + ": " + e.getCause()));
        }
    }

    private Application make(String application) {
        try {
            return (Application) ForkedJvm.make(Class.forName(application, true, loader));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot make " + application, e.getCause() == null ? e : e.getCause());
        }
    }
}
