package io.quorate.cli.dev;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Gives a node each build whose files have stopped changing. It polls, because a clean build deletes the directories that a
 * {@link java.nio.file.WatchService} would watch. One thread uses it.
 */
public final class BuildWatch {
    private static final long POLL_MILLIS = 100;
    private static final int QUIET_POLLS = 4;

    private final BuildFiles files;
    private List<BuildFiles.Stamp> offered;
    private List<BuildFiles.Stamp> seen;
    private int quietPolls;

    /** Create it before the first build is copied, so that it misses no change. */
    public BuildWatch(BuildFiles files) {
        this.files = files;
        this.offered = files.stamps();
        this.seen = offered;
    }

    /** Runs until it is told to stop, or the node cannot be started with any build. */
    public void run(DevNode node, CountDownLatch stop, Consumer<String> notes)
            throws IOException, InterruptedException {
        while (!stop.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (poll()) {
                try {
                    node.takeUp(files).forEach(notes);
                } catch (UnusableBuildException e) {
                    notes.accept("the last good build keeps serving, because " + e.getMessage()
                            + "\nCorrect the build, or restart 'quorate dev' to begin without data.");
                }
            }
        }
    }

    /** Returns true once for each new build, when several polls in a row have found the same files. */
    boolean poll() {
        List<BuildFiles.Stamp> now = files.stamps();
        quietPolls = now.equals(seen) ? Math.min(quietPolls + 1, QUIET_POLLS) : 0;
        seen = now;
        if (quietPolls < QUIET_POLLS || now.isEmpty() || now.equals(offered)) {
            return false;
        }
        offered = now;
        return true;
    }
}
