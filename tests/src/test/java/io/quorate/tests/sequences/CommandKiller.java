package io.quorate.tests.sequences;

import io.quorate.statemachine.client.concurrent.DaemonThreads;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs commands, and once it is armed kills each kind of long command once, after a given line of its progress. A killed command's thread
 * stays blocked until the sequence ends, so that it cleans nothing up, like a process that got SIGKILL. A split or switchover
 * that the cluster runs continues. The thread of its sequence owns it.
 */
final class CommandKiller implements AutoCloseable {
    private static final List<String> LONG_COMMANDS = List.of(
            "repair",
            "recover",
            "restore",
            "nodes replace",
            "nodes drain",
            "nodes rebalance",
            "peers add",
            "peers remove",
            "shards split",
            "standby switchover",
            "backup create",
            "backup restore");

    private final List<String> awaited = new ArrayList<>();
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private int lastLine;

    void arm(int line) {
        lastLine = line;
        awaited.clear();
        awaited.addAll(LONG_COMMANDS);
    }

    boolean awaits(String kind) {
        return awaited.contains(kind);
    }

    Reply run(String command) {
        Optional<String> kind = awaited.stream().filter(command::startsWith).findFirst();
        if (kind.isEmpty()) {
            return Reply.of(command);
        }
        CompletableFuture<Reply> outcome = new CompletableFuture<>();
        StringWriter text = new StringWriter();
        PrintWriter progress = new FatalProgress(text, lastLine, outcome);
        threads.add(CompletableFuture.runAsync(
                        () -> outcome.complete(Reply.of(command, text, progress)),
                        task -> DaemonThreads.unstarted("command", task).start())
                .exceptionally(failure -> {
                    outcome.completeExceptionally(failure);
                    return null;
                }));
        Reply reply = outcome.join();
        if (reply.code() == Reply.KILLED) {
            awaited.remove(kind.get());
        }
        return reply;
    }

    /** Lets the killed commands end, while their nodes still run. */
    @Override
    public void close() {
        end.complete(null);
        CompletableFuture.allOf(threads.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, Waiting.BRIEFLY.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** A command's standard error. */
    private final class FatalProgress extends PrintWriter {
        private final StringWriter text;
        private final CompletableFuture<Reply> outcome;
        private int linesLeft;

        FatalProgress(StringWriter text, int lines, CompletableFuture<Reply> outcome) {
            super(text, true);
            this.text = text;
            this.linesLeft = lines;
            this.outcome = outcome;
        }

        @Override
        public void println(String line) {
            super.println(line);
            if (--linesLeft <= 0 && !end.isDone()) {
                outcome.complete(new Reply(Reply.KILLED, text.toString().strip()));
                end.join();
                throw new CancellationException("the command was killed");
            }
        }
    }
}
