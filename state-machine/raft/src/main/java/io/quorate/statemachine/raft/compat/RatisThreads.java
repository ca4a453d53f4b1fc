package io.quorate.statemachine.raft.compat;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What Ratis 3.3.1 does on a thread shows only in the thread's name. */
public final class RatisThreads {
    /** Name of the thread of an election; those that ask for its votes have a further number. */
    private static final Pattern ELECTION = Pattern.compile("LeaderElection\\d+$");

    private static final String APPLYING = "StateMachineUpdater";
    private static final String CAMPAIGNING = "-LeaderElection";
    private static final String WRITING = "SegmentedRaftLogWorker";
    private static final String FOLLOWING = "FollowerState";

    /** Ratis appends the simple name of each of these classes to the name of its thread, in {@code generateUnifiedName}. */
    static final List<Requirement> REQUIRED = List.of(
            RatisClasses.texts(
                    "name and group of an election's thread",
                    "server.impl.LeaderElection",
                    "generateUnifiedName",
                    "setThreadGroup"),
            RatisClasses.texts(
                    "name of the thread that times a follower", "server.impl." + FOLLOWING, "generateUnifiedName"),
            RatisClasses.texts("name of the thread that applies", "server.impl." + APPLYING, "generateUnifiedName"));

    private RatisThreads() {}

    /** True if another election of the same division goes on: Ratis runs each on a thread of its own, in the division's group. */
    public static boolean isOvertaken(Thread election) {
        ThreadGroup division = election.getThreadGroup();
        return division != null && elections(division).anyMatch(thread -> thread != election);
    }

    /** Returns true if an election runs in a division's group of threads. */
    public static boolean isElecting(ThreadGroup division) {
        return elections(division).findAny().isPresent();
    }

    private static Stream<Thread> elections(ThreadGroup division) {
        Thread[] threads = new Thread[2 * division.activeCount() + 16];
        int count = division.enumerate(threads, false);
        return Arrays.stream(threads, 0, count)
                .filter(thread ->
                        thread.isAlive() && ELECTION.matcher(thread.getName()).find());
    }

    /** Returns true on the thread that waits for a follower's election timeout. Ratis interrupts it when that role ends. */
    static boolean isTimingAFollower() {
        return Thread.currentThread().getName().endsWith(FOLLOWING);
    }

    /** Returns true on the thread that writes a log. If Ratis gave it another name, replies would only take a further thread. */
    static boolean isWritingLog() {
        return Thread.currentThread().getName().contains(WRITING);
    }

    /** Returns true on the thread of an election, and on those that ask for its votes. */
    static boolean isCampaigning() {
        return Thread.currentThread().getName().contains(CAMPAIGNING);
    }

    /**
     * True on the thread that applies a division's log. Nothing may be thrown into it: Ratis closes the division from there then, and if
     * somebody else is closing it already, the one waits for the thread's end, and the thread spins for ever ({@code
     * StateMachineUpdater.run} and {@code stopAndJoin}).
     */
    public static boolean isApplying() {
        return Thread.currentThread().getName().endsWith(APPLYING);
    }
}
