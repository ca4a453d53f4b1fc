package io.quorate.statemachine.node;

import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.controller.ShardReconciler;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.ship.StandbyShippers;
import io.quorate.statemachine.node.ops.ClaimedNode;
import io.quorate.statemachine.node.ops.DeferredRaises;
import io.quorate.statemachine.node.ops.LocalNode;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.node.ops.NodeOperations;
import io.quorate.statemachine.node.ops.NoteKind;
import io.quorate.statemachine.node.ops.RestoreOmissions;
import io.quorate.statemachine.node.watch.AddressRecords;
import io.quorate.statemachine.node.watch.CertificateWatch;
import io.quorate.statemachine.node.watch.DutyRunner;
import io.quorate.statemachine.node.watch.MembershipWatch;
import io.quorate.statemachine.node.watch.NodeClaims;
import io.quorate.statemachine.node.watch.NoteOutbox;
import io.quorate.statemachine.node.watch.NoteSources;
import io.quorate.statemachine.node.watch.PassingFailures;
import io.quorate.statemachine.node.watch.StandingWatch;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.store.identity.NodeDirectory;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's periodic duties. None waits for another, so none may rely on the order in which they are listed. Those that need shards work while
 * this module runs; the others also work while the node waits for its cluster, and after its dismissal.
 */
final class NodeDuties implements NodeModule {
    private static final Logger log = LoggerFactory.getLogger(NodeDuties.class);
    private static final Duration AUDIT_PERIOD = Duration.ofSeconds(1);

    /** The parts that the duties share with the rest of the node. */
    record Parts(
            NodeDirectory directory,
            AccessControl access,
            NodeOperations operations,
            NoteOutbox outbox,
            NoteSources notes,
            DeferredRaises raises,
            StandbyShippers shippers,
            MembershipWatch members,
            NodeClaims claims,
            ClaimedNode claimed) {}

    private final NodeConfig config;
    private final Periods periods;
    private final LocalNode node;
    private final Parts parts;
    private final AdminConnector connector;
    private final ThreadOwner threads;
    private final RestoreOmissions omissions;

    /** Stops the node's shards for a reason, and returns when they are closed. */
    private final Consumer<String> dismiss;

    private volatile Optional<ModuleContext> serving = Optional.empty();
    private volatile boolean awaitsRestart;

    NodeDuties(
            NodeConfig config,
            Periods periods,
            LocalNode node,
            Parts parts,
            AdminConnector connector,
            ThreadOwner threads,
            Consumer<String> dismiss) {
        this.config = config;
        this.periods = periods;
        this.node = node;
        this.parts = parts;
        this.connector = connector;
        this.threads = threads;
        this.dismiss = dismiss;
        this.omissions = new RestoreOmissions(node, connector);
        omissions.addTo(parts.operations());
        parts.notes().addTo(parts.operations());
    }

    /** Runs the duties until their owner stops. */
    void schedule(NodeStripes stripes, CursorKeyHost cursorKey) {
        DutyRunner runner = new DutyRunner(config.node(), threads);
        addMetadataDuties(runner);
        runner.add("senders", this::updateSenders);
        addMembershipDuties(runner);
        addReports(runner);
        stripes.addTo(runner, periods);
        runner.add("cursor-key", withShards("log the key for cursors", cursorKey::poll));
        runner.add("audit", AUDIT_PERIOD, parts.access()::flushAudit);
        config.tls()
                .ifPresent(files -> runner.add(
                        "certificates", periods.certificateCheck(), new CertificateWatch(config.node(), files)));

        ScheduledExecutorService timer = threads.timer(config.node() + "-duties", Stop.INTERRUPT);
        runner.start(timer);
        // This one writes files, which an interrupt would close.
        PeriodicWork.handOff(
                timer,
                threads.pool(config.node() + "-place", 1, Stop.FINISH),
                "[" + config.node() + "] the renewal of PLACE",
                () -> threads.watch().run(DutyRunner.DUTY, parts.directory()::outdateCopies),
                periods.copyLifetime().toMillis());
    }

    private void addMetadataDuties(DutyRunner runner) {
        AddressRecords addresses = new AddressRecords();
        AdminClient nodes = connector.shared();
        nodes.sendAs(node.identity().peer());
        ShardReconciler reconciler = new ShardReconciler(
                nodes,
                threads,
                () -> node.host().map(host -> host.executors().threads().cpu()).orElseGet(CpuShortage::new));
        runner.add(
                "facts",
                withShards(
                        "publish the cluster's facts",
                        served -> parts.operations().authority().publish()));
        runner.add(
                "raises",
                withShards(
                        "raise the versions of new shards",
                        served -> parts.raises().poll()));
        runner.add("omissions", withShards("check what restores have left out", served -> omissions.poll()));
        runner.add("addresses", withShards("record the nodes' addresses", served -> addresses.poll(served.shards())));
        runner.add(
                "shards",
                withShards(
                        "create or remove shards",
                        served -> served.shards()
                                .find(MetadataShard.ID)
                                .filter(shard -> shard.status().leads())
                                .ifPresent(shard -> reconciler.reconcile(new MetadataShard(shard)))));
    }

    private void addMembershipDuties(DutyRunner runner) {
        StandingWatch standing =
                new StandingWatch(node.identity().peer(), config.address(), node.run(), connector, System::nanoTime);
        runner.add(
                "standing",
                withShards(
                        "ask whether it is part of its cluster",
                        served ->
                                standing.look(served.cluster(), served.shards()).ifPresent(dismiss)));
        runner.add(
                "seeds",
                withShards(
                        "update its membership seeds",
                        served -> parts.members().poll(node.identity(), served.shards())));
        runner.add("claims", withShards("check the claims on nodes", this::checkClaims));
    }

    private void addReports(DutyRunner runner) {
        NoteSources notes = parts.notes();
        runner.add("archives", withShards("report ended archives", served -> notes.pollArchives(served.shards())));
        runner.add("salvage", notes::pollSetAside);
        runner.add("suspect-keys", withShards("report suspect keys", served -> notes.pollSuspectKeys(served.shards())));
        runner.add("outbox", parts.outbox()::poll);
    }

    /** The shards may close while the duty uses them, and what it throws then is no fault. */
    private Runnable withShards(String purpose, Consumer<ModuleContext> duty) {
        PassingFailures passing = new PassingFailures();
        return () -> serving.ifPresent(served -> {
            try {
                duty.accept(served);
                passing.succeeded();
            } catch (RuntimeException e) {
                if (serving.isEmpty()) {
                    log.debug("[{}] stopped serving, and so cannot {}", config.node(), purpose, e);
                } else if (e instanceof AdminException known
                        && known.kind().mayPass()
                        && !passing.failed(System.nanoTime())) {
                    log.debug("[{}] cannot {} yet", config.node(), purpose, e);
                } else {
                    log.warn(
                            "[{}] cannot {} now: {}",
                            config.node(),
                            purpose,
                            e instanceof AdminException ? e.getMessage() : e.toString());
                    log.debug("[{}] the failure's trace", config.node(), e);
                }
            }
        });
    }

    /** Without shards, this ends the senders that are left. */
    private void updateSenders() {
        StandbyShippers shippers = parts.shippers();
        shippers.look(serving.map(running -> running.shards().served())
                .map(served ->
                        served.changed(shippers).stream().filter(served::serves).toList())
                .orElse(List.of()));
    }

    private void checkClaims(ModuleContext served) {
        if (parts.claimed().stop(served.shards())) {
            dismiss.accept(parts.claimed().notice().orElseThrow());
            awaitsRestart = true;
        } else {
            parts.claims()
                    .poll(served.cluster(), served.shards(), parts.members().service());
        }
    }

    /** Reports the set-aside replicas at once, for a node whose duties will not run. */
    void reportSalvage() {
        parts.notes().pollSetAside();
        if (!parts.outbox().undelivered(NoteKind.SET_ASIDE).isEmpty()) {
            parts.outbox().flush();
        }
    }

    /** Returns true if an older cluster has stopped this node, and can take it back after a restart. */
    boolean awaitsRestart() {
        return awaitsRestart;
    }

    @Override
    public void start(ModuleContext served) {
        serving = Optional.of(served);
    }

    @Override
    public void stop() {
        serving = Optional.empty();
    }
}
