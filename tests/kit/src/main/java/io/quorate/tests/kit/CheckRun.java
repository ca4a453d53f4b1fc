package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.tests.kit.MachineCheck.Agreed;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One run of an {@link ApplicationCheck}: first each history in this JVM, then all in the others, and last the queries side by side. */
final class CheckRun {
    private static final int QUERIES = 20;
    private static final int QUERIES_PER_BATCH = 3;

    /** What the methods of {@link ApplicationCheck} have set. */
    record Settings(
            Subject subject,
            CommandGenerator commands,
            Optional<CommandGenerator> queries,
            Optional<Supplier<? extends Application>> oldBuild,
            long seed,
            int histories,
            int commandsPerHistory,
            OptionalInt onlyHistory,
            int otherJvms,
            boolean alsoRejected,
            Set<Finding> ignored) {}

    private final Settings settings;
    private final Subject subject;
    private final Subject leaders;
    private final Optional<OtherJvms> jvms;
    private final Application sample;
    private final List<Agreed> agreed = new ArrayList<>();
    private Optional<HistoryWriter.Written> longest = Optional.empty();
    private HistoryWriter.Plan longestPlan;
    private long interruptions;
    private Optional<String> unnamedKey = Optional.empty();

    /** The history that a finding belongs to, by its number and as it is being applied. */
    private OptionalInt number = OptionalInt.empty();

    private History running;

    CheckRun(Settings settings, Optional<OtherJvms> jvms) {
        this.settings = settings;
        this.subject = settings.subject();
        this.leaders =
                subject.leaders(settings.ignored(), problem -> unnamedKey = unnamedKey.or(() -> Optional.of(problem)));
        this.jvms = jvms;
        this.sample = subject.newInstance();
    }

    CheckReport run() {
        try {
            checkAll();
        } catch (BrokenRule broken) {
            throw broken.replayedBy(replayCommand());
        }
        long entries = agreed.stream().mapToLong(one -> one.history().entries()).sum();
        return new CheckReport(settings.seed(), agreed.size(), entries, interruptions);
    }

    private void checkAll() {
        part(() -> MissingDeclarations.checkHooks(sample, sample));
        Optional<BrokenRule> ended = Optional.empty();
        Optional<UpgradeCheck> upgrade = settings.oldBuild().map(old -> new UpgradeCheck(old, subject));
        for (int i = 0; i < settings.histories(); i++) {
            if (settings.onlyHistory().orElse(i) == i) {
                number = OptionalInt.of(i);
                int history = i;
                ended = part(() -> checkHere(history, upgrade));
            }
        }
        if (longest.isEmpty()) {
            if (ended.isPresent()) {
                throw ended.get(); // A check that has compared nothing must not pass.
            }
            return;
        }
        jvms.ifPresent(others -> part(() -> checkIn(others)));
        if (jvms.isEmpty() && Suspects.readsClock(sample.getClass())) {
            part(() -> new RealClockCheck(subject, longestPlan, settings.seed()).run());
        }
        for (int more = 1; more < settings.otherJvms(); more++) {
            try (OtherJvms others = new OtherJvms()) {
                part(() -> checkIn(others));
            }
        }
        if (settings.queries().isPresent()) {
            part(() -> QueryRace.run(subject, longest.get()));
        }
    }

    /** Runs a part of the check, and returns the finding at which it ended if that is left out. */
    private Optional<BrokenRule> part(Runnable check) {
        return BrokenRule.tolerating(settings.ignored(), () -> {
            try {
                check.run();
            } catch (HistoryCheck.Unrepeatable e) {
                throw jvms.flatMap(others -> new Diagnosis(others, sample.getClass(), running)
                                .explain(e.broken().finding()))
                        .orElseGet(() -> Suspects.blame(e.broken(), sample.getClass()));
            }
        });
    }

    private void checkHere(int history, Optional<UpgradeCheck> upgrade) {
        SplittableRandom random = new SplittableRandom(settings.seed() + history);
        HistoryWriter.Plan plan = plan(history, random.split());
        HistoryWriter.Written written = HistoryWriter.write(leaders, plan, random.split());
        running = written.history();
        if (unnamedKey.isPresent() && !settings.ignored().contains(Finding.KEY_NOT_NAMED)) {
            throw new BrokenRule(
                    Finding.KEY_NOT_NAMED,
                    unnamedKey.get() + ". If there will always be one shard, add .without(Finding.KEY_NOT_NAMED)");
        }
        if (jvms.isEmpty()) { // Only the real clock can then show a replica another time than it showed the leader.
            RealClockCheck.letPass(Duration.ofMillis(2));
        }
        part(() -> interruptions += new HistoryCheck(subject, written).run(random.split()));
        if (upgrade.isPresent()) {
            part(() -> interruptions += upgrade.get().run(plan, random.split(), other -> running = other));
        }
        if (!plan.splits()) {
            part(() -> new SplitCheck(subject, written, settings.ignored()).run(random.split()));
        }
        agreed.add(new Agreed(history, written.history(), written.transcript().fingerprint()));
        longest = Optional.of(written);
        longestPlan = plan;
    }

    /**
     * Short histories come first, so that what is found early is easy to read. Counted from the longest, every other one has a split, and
     * two in four begin at an older apply version, unless the check of an upgrade runs those.
     */
    private HistoryWriter.Plan plan(int history, SplittableRandom random) {
        long length = Math.min(settings.commandsPerHistory(), 2L + (long) history * history);
        List<Bytes> commands = Stream.generate(() -> settings.commands().next(random))
                .limit(length)
                .toList();
        List<Bytes> queries = settings.queries().stream()
                .flatMap(generator ->
                        Stream.generate(() -> generator.next(random)).limit(QUERIES))
                .distinct()
                .toList();
        int fromEnd = settings.histories() - 1 - history;
        int first = sample.version();
        int last = first;
        if (fromEnd % 4 >= 2 && settings.oldBuild().isEmpty() && sample.oldestVersion() < first) {
            first = random.nextInt(sample.oldestVersion(), sample.version());
            last = random.nextInt(first, sample.version()) + 1;
        }
        return new HistoryWriter.Plan(
                commands,
                queries,
                QUERIES_PER_BATCH,
                first,
                last,
                fromEnd % 2 == 1,
                (command, version) -> settings.alsoRejected());
    }

    private void checkIn(OtherJvms others) {
        Optional<MachineCheck.Found> found = new MachineCheck(others, subject, sample.getClass()).run(agreed);
        if (found.isPresent()) {
            number = OptionalInt.of(found.get().number());
            throw found.get().broken();
        }
    }

    private String replayCommand() {
        return "ApplicationCheck.of(...)" + (settings.oldBuild().isPresent() ? ".upgradeFrom(...)" : "") + ".seed("
                + settings.seed() + "L).histories(" + settings.histories() + ", " + settings.commandsPerHistory() + ")"
                + (number.isPresent() ? ".onlyHistory(" + number.getAsInt() + ")" : "") + ".check()";
    }
}
