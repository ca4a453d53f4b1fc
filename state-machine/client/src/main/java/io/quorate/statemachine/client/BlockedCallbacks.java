package io.quorate.statemachine.client;

import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names callbacks that stay blocked, once for each place in the code. It logs on a thread of its own, because a log can block too. */
final class BlockedCallbacks {
    private static final Logger log = LoggerFactory.getLogger(BlockedCallbacks.class);
    private static final int MAX_PLACES = 1024;
    private static final int SHOWN_FRAMES = 16;
    private static final List<String> NO_CALLBACKS = List.of("java.", "jdk.", AnswerFuture.class.getName());

    private final Executor reporter;
    private final Consumer<String> warnings;
    /** Owned by the reporter's thread. */
    private final Set<StackTraceElement> named = new HashSet<>();

    BlockedCallbacks(ThreadOwner threads) {
        this(threads, warning -> log.warn("{}", warning));
    }

    BlockedCallbacks(ThreadOwner threads, Consumer<String> warnings) {
        ThreadPoolExecutor pool = threads.pool("quorate-callback-log", 1, Callbacks.MAX_WORKERS, Stop.FINISH);
        // A queue this long means that the log does not move.
        pool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        this.reporter = pool;
        this.warnings = warnings;
    }

    /** Does not block. */
    void report(Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        if (stack.length > 0) {
            reporter.execute(() -> name(thread, stack));
        }
    }

    private void name(Thread thread, StackTraceElement[] stack) {
        StackTraceElement callback = Arrays.stream(stack)
                .takeWhile(frame -> !frame.getClassName().startsWith(Callbacks.class.getName() + "$"))
                .filter(BlockedCallbacks::isOfApplication)
                .reduce((inner, outer) -> outer)
                .orElse(stack[0]);
        if (named.size() < MAX_PLACES && named.add(callback)) {
            warnings.accept("a callback of a client's future has been blocked for a second at " + callback
                    + ", on thread " + thread.getName() + ". Other callbacks go on, until " + Callbacks.MAX_WORKERS
                    + " are blocked. Give work that blocks to an executor of your own, as with thenApplyAsync."
                    + Arrays.stream(stack)
                            .limit(SHOWN_FRAMES)
                            .map(frame -> "\n\tat " + frame)
                            .collect(Collectors.joining()));
        }
    }

    private static boolean isOfApplication(StackTraceElement frame) {
        String type = frame.getClassName();
        return !type.contains("$$Lambda") && NO_CALLBACKS.stream().noneMatch(type::startsWith);
    }
}
