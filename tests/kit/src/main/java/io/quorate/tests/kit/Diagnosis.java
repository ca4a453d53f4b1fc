package io.quorate.tests.kit;

import io.quorate.tests.kit.Conditions.Loading;
import io.quorate.tests.kit.Observation.Difference;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Finds by experiment why replicas differ on a history. Another JVM holds every input still, and then varies one at a time. An input is
 * blamed only if the runs agree without the change, and differ with it.
 */
final class Diagnosis {
    /** A result that a coin decides looks steady once in 4,096 diagnoses. */
    private static final int REPEATS = 12;

    private final OtherJvms jvms;
    private final Class<?> application;
    private final History history;

    /**
     * Runs under equal conditions.
     *
     * @param unsteady how one of them differed from the first
     */
    private record Baseline(Conditions conditions, AnotherJvm.Reply first, Optional<Difference> unsteady) {}

    Diagnosis(OtherJvms jvms, Class<?> application, History history) {
        this.jvms = jvms;
        this.application = application;
        this.history = history;
    }

    /**
     * Returns the rule that is broken, with its cause; empty if every experiment gave the same.
     *
     * @param ofHashes the finding if identity hash codes are the cause, since they may differ within a JVM or only between two
     */
    Optional<BrokenRule> explain(Finding ofHashes) {
        // 1. Vary the inputs without loading the classes again, which is quick, and reverse the hash codes of enums.
        Baseline shared = baseline(jvms.first(), Loading.SHARED);
        Optional<BrokenRule> found = varyEach(shared).or(() -> enumHashes(shared, ofHashes));
        if (found.isPresent()) {
            return found;
        }
        // 2. Vary the inputs of static initializers too.
        Baseline fresh = baseline(jvms.first(), Loading.FRESH);
        return varyEach(fresh)
                // 3. Apply the history twice with one copy of the static fields.
                .or(() -> staticField(fresh))
                // 4. If the runs differ although every input stands still, hold identity hash codes still too.
                .or(() -> identityHashes(fresh.unsteady().isPresent() ? fresh : shared, ofHashes));
    }

    private Baseline baseline(AnotherJvm jvm, Loading loading) {
        Conditions conditions = Conditions.all(0, true, loading);
        run(jvm, Conditions.FIRST); // Libraries read the clock and draw numbers when they are first used.
        AnotherJvm.Reply first = run(jvm, conditions);
        // The histories of one request share their classes.
        List<History> repeats = Collections.nCopies(loading == Loading.SHARED ? REPEATS : 1, history);
        Optional<Difference> unsteady = Optional.empty();
        for (int done = 0; done < REPEATS && unsteady.isEmpty(); done += repeats.size()) {
            unsteady = difference(first, jvm.apply(application, conditions, repeats, true));
        }
        return new Baseline(conditions, first, unsteady);
    }

    private Optional<BrokenRule> varyEach(Baseline baseline) {
        if (baseline.unsteady().isPresent()) {
            return Optional.empty();
        }
        for (HiddenInput input : Conditions.VARIED) {
            List<String> callers = callers(baseline.first(), input);
            boolean unused = callers.isEmpty() && (input == HiddenInput.CLOCK || input == HiddenInput.RANDOMNESS);
            for (int variant = 1; variant < Conditions.variantsOf(input) && !unused; variant++) {
                Conditions varied = baseline.conditions().with(input, variant);
                AnotherJvm.Reply reply = run(jvms.first(), varied);
                Optional<Difference> difference = difference(baseline.first(), reply);
                if (difference.isPresent()
                        && difference(reply, run(jvms.first(), varied)).isEmpty()) {
                    return Optional.of(blame(input, difference.get(), "with " + varied.describe(input))
                            .causedBy(input, callers.isEmpty() ? "" : ", at " + String.join(" or ", callers)));
                }
            }
        }
        return Optional.empty();
    }

    private static List<String> callers(AnotherJvm.Reply reply, HiddenInput input) {
        return switch (input) {
            case CLOCK -> reply.clockCallers();
            case RANDOMNESS -> reply.randomCallers();
            default -> List.of();
        };
    }

    private Optional<BrokenRule> staticField(Baseline fresh) {
        if (fresh.unsteady().isPresent()) {
            return Optional.empty();
        }
        run(jvms.first(), fresh.conditions());
        AnotherJvm.Reply later = jvms.first()
                .apply(
                        application,
                        fresh.conditions().with(Loading.PREVIOUS),
                        Collections.nCopies(REPEATS, history),
                        true);
        return difference(fresh.first(), later)
                .map(found -> blame(HiddenInput.STATIC_FIELD, found, "by a later instance in the same JVM")
                        .causedBy(HiddenInput.STATIC_FIELD, ""));
    }

    /** Both JVMs load the classes afresh for the comparison, so that no static field has another past in one of them. */
    private Optional<BrokenRule> enumHashes(Baseline baseline, Finding finding) {
        if (baseline.unsteady().isPresent() || !baseline.first().hashedEnums()) {
            return Optional.empty();
        }
        Conditions conditions = baseline.conditions().with(Loading.FRESH);
        run(jvms.withOtherHashes(), Conditions.FIRST);
        return difference(run(jvms.first(), conditions), run(jvms.withOtherHashes(), conditions))
                .map(difference -> blameHashes(finding, difference));
    }

    private Optional<BrokenRule> identityHashes(Baseline baseline, Finding finding) {
        return baseline.unsteady()
                .map(difference -> baseline(
                                jvms.withOtherHashes(), baseline.conditions().loading())
                        .unsteady()
                        .map(still -> new BrokenRule(
                                Finding.NOT_DETERMINISTIC, still.text() + " when the same entries were applied again"))
                        .map(broken -> Suspects.blameThreads(broken, application))
                        .orElseGet(() -> blameHashes(finding, difference)));
    }

    private static BrokenRule blameHashes(Finding finding, Difference difference) {
        return new BrokenRule(finding, difference.text() + " with other identity hash codes")
                .causedBy(HiddenInput.IDENTITY_HASH, "");
    }

    private static BrokenRule blame(HiddenInput input, Difference difference, String where) {
        Finding finding = switch (input) {
            case CLOCK, RANDOMNESS, STATIC_FIELD ->
                difference.inAnswer() ? Finding.QUERY_DIFFERS : Finding.NOT_DETERMINISTIC;
            default -> Finding.DIFFERS_BETWEEN_JVMS;
        };
        return new BrokenRule(finding, difference.text() + " " + where);
    }

    private AnotherJvm.Reply run(AnotherJvm jvm, Conditions conditions) {
        return jvm.apply(application, conditions, List.of(history), true);
    }

    private Optional<Difference> difference(AnotherJvm.Reply first, AnotherJvm.Reply others) {
        return others.transcripts().stream()
                .flatMap(other -> first.transcripts().get(0).differenceTo(other, history).stream())
                .findFirst();
    }
}
