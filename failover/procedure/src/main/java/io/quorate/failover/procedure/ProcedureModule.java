package io.quorate.failover.procedure;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.protocol.Credential;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@link OperationOps}, and runs the stored operations while its node leads the metadata. Thread-safe. */
public final class ProcedureModule implements NodeModule {
    private static final Logger log = LoggerFactory.getLogger(ProcedureModule.class);
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(3);

    private record Serving(ModuleContext node, StoredIntents intents) {}

    private volatile Optional<Serving> serving = Optional.empty();

    private final CallerPresence callers = new CallerPresence();

    /** By the operation's id. Guarded by this. */
    private final Map<String, ProcedureWorker> workers = new HashMap<>();

    @Override
    public void start(ModuleContext node) {
        StoredIntents intents = new StoredIntents(node);
        Serving now = new Serving(node, intents);
        serving = Optional.of(now);
        node.serveWithCaller(
                OperationOps.SUBMIT, (request, caller) -> submit(now, request, caller, kind(request.kind()), true));
        node.serveWithCaller(
                OperationOps.JOIN, (request, caller) -> submit(now, request, caller, kind(request.kind()), false));
        node.serve(OperationOps.CLAIM, request -> claim(now, request, kind(request.kind())));
        node.serve(
                OperationOps.REPORT,
                report -> standing(
                        report, intents.update(report.id(), it -> it.reported(report, System.currentTimeMillis()))));
        node.serve(OperationOps.HEARTBEAT, report -> standing(report, intents.get(report.id())));
        node.serve(OperationOps.ABORT, request -> abort(intents, request.id()));
        node.serve(OperationOps.SHOW, request -> callers.statusOf(intents.get(request.id())));
        node.serve(
                OperationOps.LIST,
                request -> new OperationOps.Operations(
                        intents.all().stream().map(callers::statusOf).toList()));
        node.addFindingsToStatus(() -> intents.runningHere().stream()
                .filter(intent -> !intent.needsCaller() || callers.isGone(intent))
                .map(intent -> intent.needsCaller() ? findingOfGoneCaller(intent) : finding(intent.status()))
                .toList());
    }

    private static ProcedureKind<?> kind(String name) {
        for (ProcedureKind<?> kind : ServiceLoader.load(ProcedureKind.class, ProcedureKind.class.getClassLoader())) {
            if (kind.name().equals(name)) {
                return kind;
            }
        }
        throw new AdminException(
                AdminError.UNSUPPORTED, "this node cannot run an operation of the kind '" + name + "'");
    }

    private <A extends Record> OperationStatus submit(
            Serving now, Submission request, Credential caller, ProcedureKind<A> kind, boolean mayStart) {
        A arguments = AdminJson.read(request.arguments(), kind.arguments());
        List<Intent> stored = now.intents().all();
        Optional<Intent> running = IntentRules.match(
                stored.stream().filter(it -> !it.needsCaller()).toList(), request, kind);
        Intent intent = running.orElseGet(() -> {
            A checked = checkRunnable(now.node(), kind, arguments, caller, mayStart);
            endAbandoned(now.intents(), IntentRules.callersInTheWay(stored, request, kind));
            return add(
                    now.intents(),
                    checked.equals(arguments) ? request : request.withArguments(checked),
                    kind,
                    UnaryOperator.identity());
        });
        if (intent.needsCaller()) {
            throw new AdminException(AdminError.NEEDS_CALLER, OperationClient.continues(intent.status()));
        }
        tick();
        return request.abort() && !intent.request().abort() ? abort(now.intents(), intent.id()) : intent.status();
    }

    private static <A extends Record> Intent add(
            StoredIntents intents, Submission request, ProcedureKind<A> kind, UnaryOperator<Intent> ifNew) {
        A arguments = AdminJson.read(request.arguments(), kind.arguments());
        return intents.add((stored, sequence) -> IntentRules.match(stored, request, kind)
                .orElseGet(() -> ifNew.apply(Intent.of(
                        sequence,
                        request,
                        kind.subject(arguments),
                        kind.locks(arguments),
                        System.currentTimeMillis()))));
    }

    private OperationStatus claim(Serving now, Submission request, ProcedureKind<?> kind) {
        checkLevel(now.node());
        StoredIntents intents = now.intents();
        endAbandoned(
                intents,
                IntentRules.callersInTheWay(intents.all(), request, kind).stream()
                        .filter(other -> !IntentRules.continues(other, request, kind))
                        .toList());
        UnaryOperator<Intent> own = it -> it.claimedByCaller(request.token(), System.currentTimeMillis());
        Intent intent = add(intents, request, kind, own);
        if (!intent.needsCaller()) {
            throw IntentRules.conflict(intent, "is run by the cluster");
        }
        if (request.abort()) {
            return intent.status();
        }
        callers.heard(intent.id());
        Intent claimed = intents.update(intent.id(), it -> it.needsCaller() ? own.apply(it) : it);
        if (!claimed.needsCaller()) {
            throw new AdminException(AdminError.CONFLICT, "operation " + intent.id() + " has just ended");
        }
        return claimed.status();
    }

    /** Ends the operations whose callers are gone. It takes a few seconds to learn that of a caller that has just stopped. */
    private void endAbandoned(StoredIntents intents, List<Intent> inTheWay) {
        for (Intent other : inTheWay) {
            if (callers.awaitVerdict(other)) {
                intents.update(other.id(), it -> it.abandonedBy(other.claim(), System.currentTimeMillis()));
            }
        }
    }

    private OperationOps.Standing standing(OperationOps.Report report, Intent intent) {
        boolean own = intent.needsCaller() && intent.claim() == report.token();
        if (own) {
            callers.heard(intent.id());
        }
        return new OperationOps.Standing(intent.status().state(), own);
    }

    private static void checkLevel(ModuleContext node) {
        int level = node.requireLedMetadata().featureLevel();
        if (level < VersionSupport.OWNERSHIP) {
            throw new AdminException(
                    AdminError.FEATURE_LEVEL,
                    "the cluster runs operations from feature level " + VersionSupport.OWNERSHIP + ", and is at "
                            + level + "; upgrade all nodes, then run 'quorate shards upgrade meta'");
        }
    }

    /** Returns the arguments to store. */
    private static <A extends Record> A checkRunnable(
            ModuleContext node, ProcedureKind<A> kind, A arguments, Credential caller, boolean mayStart) {
        checkLevel(node);
        if (!mayStart) {
            throw new AdminException(
                    AdminError.NEEDS_CALLER, "no " + kind.name() + " of " + kind.subject(arguments) + " is running");
        }
        try (NodeConnections connections = new NodeConnections(node, CHECK_TIMEOUT, calls -> {}, line -> {})) {
            kind.checkRunnable(arguments, connections);
            return node.settings().tls().isPresent() ? kind.authorize(arguments, caller, connections) : arguments;
        }
    }

    private OperationStatus abort(StoredIntents intents, String id) {
        Intent before = intents.get(id);
        if (before.needsCaller()) {
            return stopCaller(intents, before, kind(before.request().kind()));
        }
        if (before.status().state() != OperationStatus.State.RUNNING) {
            return before.status();
        }
        OperationStatus status = intents.update(id, it -> it.aborting(System.currentTimeMillis()))
                .status();
        synchronized (this) {
            Optional.ofNullable(workers.get(id)).ifPresent(ProcedureWorker::wake);
        }
        return status;
    }

    private static <A extends Record> OperationStatus stopCaller(
            StoredIntents intents, Intent intent, ProcedureKind<A> kind) {
        abortCommand(intent, kind).ifPresent(command -> {
            throw new AdminException(
                    AdminError.REFUSED,
                    "only its caller can undo operation " + intent.id() + "; run 'quorate " + String.join(" ", command)
                            + "'");
        });
        OperationStatus.Result stopped = OperationStatus.Result.of(
                "the " + kind.name() + " of " + intent.status().subject() + " is stopped, and what it has done stays");
        return intents.update(
                        intent.id(),
                        it -> it.needsCaller()
                                ? it.ended(OperationStatus.State.ABORTED, stopped, System.currentTimeMillis())
                                : it)
                .status();
    }

    private static <A extends Record> Optional<List<String>> abortCommand(Intent intent, ProcedureKind<A> kind) {
        return kind.abortCommand(AdminJson.read(intent.request().arguments(), kind.arguments()));
    }

    /** It names no shard, because the judge would then hide the finding of an unfinished split or switchover, which knows more. */
    private static ClusterFinding findingOfGoneCaller(Intent intent) {
        OperationStatus status = intent.status();
        List<String> abort = List.of("operations", "abort", status.id());
        try {
            abort = abortCommand(intent, kind(status.kind())).orElse(abort);
        } catch (AdminException unknownKind) {
            log.debug("operation {} is of a kind that this node lacks", status.id(), unknownKind);
        }
        return new ClusterFinding(
                ClusterFinding.Code.OPERATION_RUNNING,
                "",
                "",
                "the " + status.kind() + " of " + status.subject() + " (operation " + status.id()
                        + ") is unfinished, and its command has stopped",
                List.of(
                        NextAction.inspect("Repeat its command, with the same options."),
                        NextAction.run(abort.toArray(String[]::new)).explained("If you no longer need it, abort it.")));
    }

    private static ClusterFinding finding(OperationStatus status) {
        String message = "the " + status.kind() + " of " + status.subject() + " is "
                + (status.state() == OperationStatus.State.ABORTING ? "being undone" : "running") + " as operation "
                + status.id()
                + status.problem()
                        .map(problem -> ", and is delayed (" + problem.error() + ")")
                        .orElse("");
        return new ClusterFinding(
                        ClusterFinding.Code.OPERATION_RUNNING,
                        "",
                        status.subject().contains(" ") ? "" : status.subject(), // No shard's name has a space.
                        message)
                .with("{id}", status.id());
    }

    /** Starts and stops workers. It calls no other node, and reads this node's metadata only after that has changed. */
    public void tick() {
        serving.ifPresent(now -> adopt(now, now.intents().runningHere()));
    }

    private synchronized void adopt(Serving now, List<Intent> running) {
        if (serving.isEmpty()) {
            return;
        }
        workers.values().removeIf(worker -> {
            boolean gone = !worker.isAlive() || worker.isDeposed();
            if (gone) {
                worker.stop();
            }
            return gone;
        });
        callers.watch(running);
        for (Intent intent : running) {
            if (intent.needsCaller()) {
                continue;
            }
            workers.computeIfAbsent(intent.id(), id -> {
                ProcedureWorker worker = new ProcedureWorker(
                        now.node(),
                        now.intents(),
                        id,
                        () -> kind(intent.request().kind()));
                worker.start();
                return worker;
            });
        }
    }

    @Override
    public synchronized void stop() {
        serving = Optional.empty();
        workers.values().forEach(ProcedureWorker::stop);
        workers.clear();
    }
}
