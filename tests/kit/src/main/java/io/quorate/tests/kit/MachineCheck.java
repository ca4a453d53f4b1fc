package io.quorate.tests.kit;

import io.quorate.tests.kit.Conditions.Loading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Applies the histories on machines that differ in all that replicas may differ in, and compares them with the leader. */
final class MachineCheck {
    /** These machines apply every history. Between them, they have each variant of the clock and of the defaults but the plainest. */
    private static final int MACHINES = 3;

    /** These apply only the longest history. Each draws new identity hash codes for static objects, so two of them swap once in two. */
    private static final int FURTHER_MACHINES = 12;

    /**
     * A history that the replicas of this JVM agree on.
     *
     * @param number as {@link ApplicationCheck#onlyHistory} counts
     */
    record Agreed(int number, History history, int fingerprint) {}

    /** What was found, and in which history. */
    record Found(int number, BrokenRule broken) {}

    private final OtherJvms jvms;
    private final Subject subject;
    private final Class<?> application;
    private Loading loading = Loading.FRESH;
    private boolean hashedEnums;

    MachineCheck(OtherJvms jvms, Subject subject, Class<?> application) {
        this.jvms = jvms;
        this.subject = subject;
        this.application = application;
    }

    Optional<Found> run(List<Agreed> all) {
        List<Agreed> longest = all.subList(all.size() - 1, all.size());
        Optional<Found> found = compare(jvms.first(), Conditions.FIRST, all);
        for (int machine = 2; machine <= MACHINES + FURTHER_MACHINES && found.isEmpty(); machine++) {
            found = compare(jvms.first(), Conditions.all(machine, false, loading), machine <= MACHINES ? all : longest);
        }
        return found.isEmpty() && hashedEnums ? compare(jvms.withOtherHashes(), Conditions.FIRST, all) : found;
    }

    private Optional<Found> compare(AnotherJvm jvm, Conditions conditions, List<Agreed> some) {
        AnotherJvm.Reply reply = jvm.apply(
                application, conditions, some.stream().map(Agreed::history).toList(), false);
        hashedEnums |= reply.hashedEnums();
        Optional<Agreed> differing = IntStream.range(0, some.size())
                .filter(i -> reply.fingerprints().get(i) != some.get(i).fingerprint())
                .mapToObj(some::get)
                .findFirst();
        if (differing.isEmpty()) {
            return Optional.empty();
        }
        History history = differing.get().history();
        Optional<BrokenRule> explained =
                new Diagnosis(jvms, application, history).explain(Finding.DIFFERS_BETWEEN_JVMS);
        if (explained.isEmpty() && conditions.loading() == Loading.FRESH) {
            // Some classes cannot be loaded twice, such as those with a native library.
            loading = Loading.SHARED;
            return compare(jvm, conditions.with(loading), some);
        }
        return Optional.of(
                new Found(differing.get().number(), explained.orElseGet(() -> unexplained(jvm, conditions, history))));
    }

    private BrokenRule unexplained(AnotherJvm jvm, Conditions conditions, History history) {
        Transcript there = jvm.apply(application, conditions, List.of(history), true)
                .transcripts()
                .get(0);
        List<Observation> here = new ArrayList<>();
        try (Replay replay = new Replay(subject, history)) {
            while (replay.hasNext()) {
                here.add(replay.nextAsLeader());
            }
        }
        return new Transcript(here, Optional.empty())
                .differenceTo(there, history)
                .map(difference -> new BrokenRule(Finding.DIFFERS_BETWEEN_JVMS, difference.text() + " in another JVM")
                        .causedBy(HiddenInput.MACHINE, ""))
                .orElseGet(() -> Suspects.blame(
                        new BrokenRule(
                                Finding.NOT_DETERMINISTIC, "another JVM came to another result once, but not again"),
                        application));
    }
}
