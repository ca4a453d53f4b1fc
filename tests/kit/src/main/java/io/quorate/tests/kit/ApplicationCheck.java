package io.quorate.tests.kit;

import io.quorate.statemachine.access.CallerNames;
import io.quorate.statemachine.access.User;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Checks that an application is fit for replication: a function of the entry and of what its transaction shows, and of nothing else.
 *
 * <p>A leader writes each history, as {@link ShardDriver} would: it validates and applies commands, lets time pass, fires timers, answers
 * {@link #queries}, raises the apply version, and splits and trims the shard. Other replicas then apply its log. One only follows. Three
 * are replaced at crashes, after which part of the log is applied again to the state of the last checkpoint. Others run in another JVM, with
 * other clocks, locales, time zones, charsets, line separators, hash codes and orders of immutable collections. After each batch, results,
 * states, timers and answers must be equal. If they are not, experiments find the {@linkplain CheckFailedError#hiddenInput cause}.
 *
 * <p>A {@link io.quorate.statemachine.own.StatefulApplication} is compared by its digest and by the answers to {@link #queries}; it needs at
 * least one of them. It is also saved and opened between entries, and compared around each refusal and with its view.
 *
 * <p>Increments are legal: each entry is applied to a state once. So is reading a clock, for a log or a metric, if nothing above depends on
 * it. Commands that {@link Application#validate} rejects are skipped, unless {@link #alsoRejectedCommands} is set. An apply function or a
 * trim that throws is a finding. Not thread-safe.
 */
@Stable
public final class ApplicationCheck {
    private static final int ALL = -1;

    private final Supplier<? extends Application> application;
    private final CommandGenerator commands;
    private Optional<CommandGenerator> queries = Optional.empty();
    private Optional<Supplier<? extends Application>> oldBuild = Optional.empty();
    private long seed = ThreadLocalRandom.current().nextLong();
    private int histories = 60;
    private int commandsPerHistory = 200;
    private int onlyHistory = ALL;
    private int otherJvms = 1;
    private boolean alsoRejected;
    private final Set<Finding> ignored = EnumSet.noneOf(Finding.class);
    private Supplier<? extends StateStoreFactory> stores = MemoryStateStores::new;
    private Path directory = Path.of("check");

    private ApplicationCheck(Supplier<? extends Application> application, CommandGenerator commands) {
        this.application = Objects.requireNonNull(application, "application");
        this.commands = Objects.requireNonNull(commands, "commands");
    }

    /**
     * A check of 60 histories of up to 200 commands, with a random seed, in memory and in one other JVM.
     *
     * @param application makes an instance, as a process does when it starts
     * @param commands makes commands
     */
    public static ApplicationCheck of(Supplier<? extends Application> application, CommandGenerator commands) {
        return new ApplicationCheck(application, commands);
    }

    /** Returns a command or a query of tables as a user sends it. A generator returns this in place of the request, which is anonymous. */
    public static Bytes sentBy(User user, Bytes request) {
        return sentBy(CallerNames.encode(user), request);
    }

    /** Does the same for a caller whose token or certificate has this name. */
    public static Bytes sentBy(String caller, Bytes request) {
        return CallerQuery.as(Optional.of(caller), request);
    }

    /** Asks these too, between the batches and from several threads at once; none are asked by default. */
    public ApplicationCheck queries(CommandGenerator newQueries) {
        queries = Optional.of(newQueries);
        return this;
    }

    /**
     * Also checks a rolling upgrade from an earlier build, which shares an apply version with this one.
     *
     * <p>At each apply version that both have, they must give equal results, states, timers and answers to {@link #queries}, and each must
     * continue from the other's saves. This build must also continue from the old one's saves across a raise to each later version. Only
     * queries that the old build refuses, and a digest that one build lacks, are not compared. Let the generator make the new commands too:
     * this build must treat them as the old one does until the version is raised.
     *
     * @param earlierBuild makes an instance of the build that runs now
     */
    public ApplicationCheck upgradeFrom(Supplier<? extends Application> earlierBuild) {
        oldBuild = Optional.of(earlierBuild);
        return this;
    }

    /**
     * Also applies the commands that {@link Application#validate} rejects. Another build may have logged them, so {@code apply} must not
     * throw at them. {@link #upgradeFrom} always applies those that the earlier build accepts.
     */
    public ApplicationCheck alsoRejectedCommands() {
        alsoRejected = true;
        return this;
    }

    /**
     * Leaves out these findings, such as {@link Finding#KEY_NOT_NAMED} for an application that will always have one shard. The other rules
     * are still checked, but a comparison or a history ends where such a finding keeps it from going on.
     */
    public ApplicationCheck without(Finding... findings) {
        ignored.addAll(List.of(findings));
        return this;
    }

    /** Makes the histories of this seed. */
    public ApplicationCheck seed(long newSeed) {
        seed = newSeed;
        return this;
    }

    /**
     * Sets how much is tried.
     *
     * @param newHistories from 1
     * @param newCommandsPerHistory from 1; the first histories are shorter
     */
    public ApplicationCheck histories(int newHistories, int newCommandsPerHistory) {
        if (newHistories < 1 || newCommandsPerHistory < 1) {
            throw new IllegalArgumentException(newHistories + " histories of " + newCommandsPerHistory + " commands");
        }
        histories = newHistories;
        commandsPerHistory = newCommandsPerHistory;
        return this;
    }

    /** Runs one of the histories only, counted from 0: to see a finding again. */
    public ApplicationCheck onlyHistory(int history) {
        onlyHistory = history;
        return this;
    }

    /**
     * Sets in how many other JVMs the histories are applied too, from 0. With any, the application's class must have a constructor
     * without arguments (of any visibility). With none, the check cannot change the clock or the defaults. It then finds a clock that is
     * only compared just by moving a history to the real time, and guesses other causes from the application's class files.
     */
    public ApplicationCheck otherJvms(int newOtherJvms) {
        if (newOtherJvms < 0) {
            throw new IllegalArgumentException("other JVMs < 0: " + newOtherJvms);
        }
        otherJvms = newOtherJvms;
        return this;
    }

    /** Runs on this state store instead of memory, in directories made below {@code newDirectory}. */
    public ApplicationCheck on(StateStoreFactory newStores, Path newDirectory) {
        stores = () -> newStores;
        directory = newDirectory;
        return this;
    }

    /**
     * Runs the check.
     *
     * @return what was done, if nothing was found
     * @throws CheckFailedError at the first finding, and for one that is left out if it ends every history
     */
    public CheckReport check() {
        if (otherJvms == 0) {
            return new CheckRun(settings(), Optional.empty()).run();
        }
        ForkedJvm.checkConstructor(application.get().getClass(), ".otherJvms(0)");
        try (OtherJvms jvms = new OtherJvms()) {
            return check(jvms);
        }
    }

    /** Runs the check with JVMs that the caller shares between checks. */
    CheckReport check(OtherJvms jvms) {
        return new CheckRun(settings(), Optional.of(jvms)).run();
    }

    private CheckRun.Settings settings() {
        return new CheckRun.Settings(
                new Subject(application, stores, directory, GuardedApplication::new),
                commands,
                queries,
                oldBuild,
                seed,
                histories,
                commandsPerHistory,
                onlyHistory == ALL ? OptionalInt.empty() : OptionalInt.of(onlyHistory),
                otherJvms,
                alsoRejected,
                Set.copyOf(ignored));
    }
}
