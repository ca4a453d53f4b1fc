package io.quorate.cli.command.support;

import io.quorate.failover.procedure.OperationClient;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.OperationStatus.State;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The option {@code --detach}, and how a command submits and follows a long operation. */
public final class Following {
    @Option(names = "--detach", description = "Return once the cluster has started it; see 'quorate operations'.")
    private boolean detach;

    /**
     * What a command asks of the cluster.
     *
     * @param obstacle why the cluster must not start it for this caller, which may still follow it if it runs
     * @param subject the fields that {@code --detach --json} prints beside the operation's id
     */
    public record Request(
            String kind, Record options, boolean abort, Optional<AdminException> obstacle, Map<String, ?> subject) {
        /** Creates one that starts the operation. */
        public static Request of(String kind, Record options, Map<String, ?> subject) {
            return new Request(kind, options, false, Optional.empty(), subject);
        }
    }

    public boolean detaches() {
        return detach;
    }

    /** Refuses {@code --detach} together with {@code --dry-run}. */
    public void checkDryRun(boolean dryRun) {
        if (detach && dryRun) {
            throw new CommandFailure(ExitCode.USAGE, "--dry-run starts no operation, so it takes no --detach");
        }
    }

    /**
     * Lets the cluster run the operation, and follows it.
     *
     * @param ended converts the result of the operation, or of its abort
     * @param inThisProcess runs the operation where the cluster cannot
     * @return nothing after {@code --detach}, when the operation's id has been printed
     */
    public <T> Optional<T> run(
            ClusterAdmin admin, Output output, Request request, Function<Result, T> ended, Supplier<T> inThisProcess) {
        ClusterCalls calls = NodeModules.calls(admin);
        OperationClient client = new OperationClient(admin);
        boolean abort = request.abort();
        Submission submission = Submission.of(
                request.kind(), request.options(), abort, calls.timeout(), detach || calls.followsProgress());
        OperationStatus submitted;
        try {
            submitted = request.obstacle().isEmpty() ? client.submit(submission) : client.join(submission);
        } catch (AdminException e) {
            if (!OperationClient.isLeftToCaller(e)) {
                throw e;
            }
            if (detach) {
                throw request.obstacle().orElse(e);
            }
            return Optional.of(inThisProcess.get());
        }
        if (!detach) {
            learnAddresses(calls);
        }
        OperationStatus last = follow(client, output, submitted, abort);
        if (detach && !last.hasEnded() && (!abort || last.state() == State.ABORTING)) {
            Map<String, Object> json = new LinkedHashMap<>(request.subject());
            json.put("operation", last.id());
            output.print(AdminJson.write(json), OperationClient.continues(last));
            return Optional.empty();
        }
        return Optional.of(ended.apply(OperationClient.require(last, abort ? State.ABORTED : State.DONE)));
    }

    /** The nodes in {@code --server} may stop during the operation, or be removed by it. */
    private static void learnAddresses(ClusterCalls calls) {
        try {
            calls.addContacts(calls.nodes(System.nanoTime() + ClusterCalls.STEP.toNanos()).stream()
                    .map(NodeRecord::address)
                    .toList());
        } catch (AdminException unavailable) {
            return; // Following the operation reports this if it lasts.
        }
    }

    private OperationStatus follow(OperationClient client, Output output, OperationStatus submitted, boolean abort) {
        Thread onInterrupt = new Thread(() -> output.note(OperationClient.continues(submitted)), "detach");
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try {
            if (detach) {
                return client.awaitStart(submitted);
            }
            return abort
                    ? client.awaitAbort(submitted, output::progress)
                    : client.awaitEnd(submitted, output::progress);
        } finally {
            withdraw(onInterrupt);
        }
    }

    private static void withdraw(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            return; // The hook has started.
        }
    }
}
