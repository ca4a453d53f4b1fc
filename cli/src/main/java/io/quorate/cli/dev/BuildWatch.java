package io.quorate.cli.dev;

import io.quorate.cli.dev.BuildFiles.Stamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Gives a node each build whose files have stopped changing. It polls, because a clean build deletes the directories that a
 * {@link java.nio.file.WatchService} would watch. One thread uses it.
 *
 * <p>A build tool deletes the old classes, and may then be silent for a long time before it writes the new ones. So an incomplete build is
 * reported only once it has stayed as it is.
 */
public final class BuildWatch {
    private static final long POLL_MILLIS = 100;
    private static final int QUIET_POLLS = 4;

    /** After so many quiet polls, an incomplete build is reported. */
    static final int INCOMPLETE_POLLS = 50;

    /** The same for one that lacks files of the build that serves, as it does while the compiler runs. */
    static final int COMPILING_POLLS = 600;

    private final BuildFiles files;

    /** The stamps of the sources alone, and what their manifests name. */
    private List<Stamp> listed = List.of();

    private Set<Path> named = Set.of();

    private List<Stamp> served;
    private List<Stamp> offered;
    private List<Stamp> seen;
    private int quietPolls;
    private Optional<String> complaint = Optional.empty();
    private int complainAfterPolls;
    private boolean blocked;

    /** Create it before the first build is copied, so that it misses no change. */
    public BuildWatch(BuildFiles files) {
        this.files = files;
        this.served = stamps();
        this.offered = served;
        this.seen = served;
    }

    /** Runs until it is told to stop, or the node cannot be started with any build. */
    public void run(DevNode node, CountDownLatch stop, Consumer<String> notes)
            throws IOException, InterruptedException {
        while (!stop.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            step(node, notes);
        }
    }

    void step(DevNode node, Consumer<String> notes) throws IOException {
        if (isBlocked(node, notes)) {
            return;
        }
        if (poll()) {
            offer(node, notes);
        }
        if (complaint.isPresent() && quietPolls >= complainAfterPolls) {
            notes.accept("the last good build keeps serving, because " + complaint.get());
            complaint = Optional.empty();
        }
    }

    private boolean isBlocked(DevNode node, Consumer<String> notes) {
        Optional<String> call = node.blockedCall();
        if (call.isPresent() != blocked) {
            notes.accept(
                    call.map(what -> what + "\nThe JVM cannot stop a thread, so no other build can serve until that"
                                    + " call returns. If it never does, correct the code and restart 'quorate dev'.")
                            .orElse("the blocked call has returned"));
        }
        blocked = call.isPresent();
        return blocked;
    }

    private void offer(DevNode node, Consumer<String> notes) throws IOException {
        if (!node.awaitHandlers()) {
            offered = List.of(); // It is offered again when the call has returned.
            return;
        }
        try {
            node.takeUp(files).forEach(notes);
            served = offered;
        } catch (UnusableBuildException e) {
            complaint = Optional.of(e.getMessage());
            int timeoutPolls = paths(offered).containsAll(paths(served)) ? INCOMPLETE_POLLS : COMPILING_POLLS;
            complainAfterPolls = e.mayBeUnfinished() ? timeoutPolls : 0;
        }
    }

    private static Set<Path> paths(List<Stamp> stamps) {
        return stamps.stream().map(Stamp::file).collect(Collectors.toSet());
    }

    /** Returns true once for each new build, when several polls in a row have found the same files. */
    boolean poll() {
        List<Stamp> now = stamps();
        if (now.equals(seen)) {
            quietPolls = Math.min(quietPolls + 1, COMPILING_POLLS);
        } else {
            quietPolls = 0;
            complaint = Optional.empty();
        }
        seen = now;
        if (quietPolls < QUIET_POLLS || now.isEmpty() || now.equals(offered)) {
            return false;
        }
        offered = now;
        return true;
    }

    private List<Stamp> stamps() {
        List<Stamp> own = files.stamps();
        if (!own.equals(listed)) {
            listed = own;
            named = BuildFiles.namedBy(own);
        }
        List<Stamp> all = new ArrayList<>(own);
        all.addAll(new BuildFiles(named.stream().filter(Files::isRegularFile).toList()).stamps());
        return all;
    }
}
