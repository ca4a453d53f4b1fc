package io.quorate.statemachine.node;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.admin.NodeRemoval;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.EvacuationReport.Move;
import io.quorate.statemachine.node.EvacuationState.Begun;
import io.quorate.statemachine.node.EvacuationState.Kind;
import io.quorate.statemachine.node.EvacuationState.Step;
import io.quorate.statemachine.node.EvacuationSurvey.Replica;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.store.Progress;
import io.quorate.wal.stripe.store.Rebuild;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Takes the steps that an {@link EvacuationState} names. A step that fails for one shard becomes a problem in the report, so an evacuation
 * always ends. Blocking; one thread owns it.
 */
public final class EvacuationSteps {
    private static final long PROGRESS_STEP_BYTES = 64 << 20;
    private static final Duration POLL = Duration.ofMillis(500);
    /** Shards that are created all the time must not keep an evacuation from ending. */
    private static final int MAX_NEW_SURVEYS = 3;

    /** @param address of the node that takes everything; without one, the node is drained */
    public record Order(
            NodeId node, Optional<String> address, Set<NodeId> spares, Set<NodeId> excluded, boolean dryRun) {}

    private final ClusterAdmin admin;
    private final Order order;
    private final NodeId node;
    private final Consumer<EvacuationState> journal;
    private final Function<ShardId, Optional<String>> users;
    private final Set<Step> tried = new HashSet<>();
    private final List<String> problems = new ArrayList<>();
    /** The moves that this instance has chosen, as opposed to those that it has adopted. */
    private final Set<ShardId> chosenHere = new HashSet<>();

    /** An evacuation is continued after its runner has failed. That node may be restarting, and may be a target. */
    private final boolean isContinued;

    private final Set<NodeId> awaited = new HashSet<>();

    private EvacuationState state;
    private EvacuationSurvey survey;
    private List<Replica> replicas = List.of();
    private Optional<PeerId> newcomer;
    private boolean removed;
    private int newSurveys;
    private int refusedRemovals;
    private long reportedBytes;

    /**
     * Continues from a state, and surveys the cluster.
     *
     * @param journal stores each new state before the step that relies on it, or throws
     * @param users names another operation that works on a shard, and that is worth waiting for
     * @throws AdminException as {@link NodeEvacuation#replaceWith}, unless the state has passed those checks
     */
    public EvacuationSteps(
            ClusterAdmin admin,
            Order order,
            EvacuationState state,
            Consumer<EvacuationState> journal,
            Function<ShardId, Optional<String>> users) {
        this.admin = admin;
        this.order = order;
        this.node = order.node();
        this.state = state;
        this.journal = journal;
        this.users = users;
        this.newcomer = state.newcomer();
        this.isContinued = state.chunkUse().isPresent();
        survey();
        if (!removed && state.chunkUse().isEmpty()) {
            newcomer.ifPresent(peer -> replicas.forEach(replica -> checkHasNoPlace(replica, peer)));
        }
    }

    private void survey() {
        survey = new EvacuationSurvey(admin, node, silent -> isContinued && awaited.addAll(silent));
        removed = !survey.isRegistered();
        if (removed) {
            admin.typed().removableNode(node); // throws if the cluster never had it
            return;
        }
        newcomer = newcomer.or(() -> order.address()
                .map(address ->
                        admin.calls().call(address, NodeOps.HELLO, EMPTY).peer()));
        replicas = survey.replicas().stream()
                .filter(replica ->
                        !newcomer.equals(Optional.of(replica.leaving().id()))
                                || replica.successors().contains(replica.leaving()))
                .toList();
    }

    private void checkHasNoPlace(Replica replica, PeerId peer) {
        for (Peer member : replica.members()) {
            boolean promotable =
                    member.role() == Role.OBSERVER && replica.leaving().role() == Role.VOTER;
            if (member.id().equals(peer) && !promotable && !replica.successors().contains(member)) {
                throw ShardMove.alreadyAMember(replica.shard().shard(), node, peer.node());
            }
        }
    }

    /** Returns the next step, or nothing when only the {@link #report} is left. */
    public Optional<Runnable> next() {
        if (removed) {
            return Optional.empty();
        }
        EvacuationState.Found found = new EvacuationState.Found(
                order.dryRun() || keepsName() ? List.of() : survey.leftovers(),
                replicas.stream().map(replica -> replica.shard().shard()).toList(),
                survey.shards(ShardRecord.State.ACTIVE).stream()
                        .map(ShardDescriptor::shard)
                        .toList());
        boolean removes = newcomer.isPresent()
                && !keepsName()
                && !order.dryRun()
                && problems().isEmpty();
        return state.next(found, tried, removes).map(step -> () -> take(step));
    }

    private boolean keepsName() {
        return newcomer.filter(peer -> peer.node().equals(node)).isPresent();
    }

    private void take(Step step) {
        ShardId shard = step.shard();
        tried.add(step);
        switch (step.kind()) {
            case CLOSE -> close();
            case DELETE_LEFTOVER -> attempt("shard " + shard, () -> deleteLeftover(shard));
            case CHOOSE -> choose(shard);
            case MOVE -> move(state.begunIn(shard).orElseThrow());
            case MOVE_CHUNKS -> moveChunks(shard);
            case CHECK_FOR_NEW_SHARDS -> checkForNewShards();
            case REMOVE_NODE -> removeNode();
            default -> throw new AssertionError("unhandled: " + step);
        }
    }

    /** A node that was down while shards left it may be back with their replicas, which are then deleted first. */
    private void removeNode() {
        try {
            admin.typed().removeNode(node);
            removed = true;
        } catch (AdminException e) {
            rethrowIfFinal(e);
            if (e.kind() == AdminError.ALIVE && refusedRemovals++ < MAX_NEW_SURVEYS) {
                survey();
                tried.removeIf(step -> step.kind() == Kind.DELETE_LEFTOVER || step.kind() == Kind.REMOVE_NODE);
            } else {
                problems.add(describe("node " + node, e));
            }
        }
    }

    private void record(EvacuationState next) {
        if (!next.equals(state)) {
            journal.accept(next);
            state = next;
        }
    }

    private void close() {
        if (order.dryRun()) {
            return;
        }
        if (state.chunkUse().isEmpty()) {
            record(state.checked(survey.chunkUse(), newcomer));
            order.address().ifPresent(admin::addNode);
        } else if (newcomer.isPresent() && !survey.isRegistered(newcomer.get())) {
            admin.addNode(order.address().orElseThrow());
        }
        if (!keepsName()) {
            admin.typed().useNode(node, ChunkUse.NONE);
        }
    }

    /** The condition keeps a late call from removing a replica that was added since the survey. */
    private ShardMembers deleteLeftover(ShardId shard) {
        return ShardMove.drop(admin, ShardMove.members(admin, shard).without(node), node);
    }

    private void choose(ShardId shard) {
        Replica replica = replicas.stream()
                .filter(it -> it.shard().shard().equals(shard))
                .findFirst()
                .orElseThrow();
        if (order.dryRun()) {
            attempt("shard " + shard, () -> moveOf(replica)).ifPresent(move -> record(state.finishing(move)));
        } else if (isInUse(shard)) {
            awaitOthers(shard);
        } else {
            attempt("shard " + shard, () -> new Begun(moveOf(replica), admin.members(shard)))
                    .ifPresent(begun -> {
                        record(state.beginning(begun));
                        // Another operation may have been admitted before the lock was stored.
                        if (isInUse(shard)) {
                            record(state.dropping(shard));
                            awaitOthers(shard);
                        } else {
                            chosenHere.add(shard);
                        }
                    });
        }
    }

    private boolean isInUse(ShardId shard) {
        return survey.answers(node) && users.apply(shard).isPresent();
    }

    /** The other operation may have changed the members, or have replaced the shard by others. */
    private void awaitOthers(ShardId shard) {
        long deadline = admin.calls().deadline();
        for (Optional<String> user = users.apply(shard); user.isPresent(); user = users.apply(shard)) {
            if (ClusterCalls.remaining(deadline).isZero()) {
                problems.add("shard " + shard + ": " + user.get() + " is working on it [OPERATION_RUNNING]");
                return;
            }
            admin.progress().accept("shard " + shard + " waits for " + user.get());
            Attempts.rest(POLL, user.get());
        }
        decideAgain(shard);
    }

    private void decideAgain(ShardId shard) {
        tried.remove(new Step(Kind.CHOOSE, shard));
        tried.remove(new Step(Kind.MOVE, shard));
        survey();
    }

    private Move moveOf(Replica replica) {
        ShardId shard = replica.shard().shard();
        Role role = replica.leaving().role();
        if (newcomer.isPresent()) {
            return new Move(shard, role, newcomer.get().node(), order.address().orElseThrow());
        }
        NodeRecord target = survey.chooseTarget(replica, order.spares(), order.excluded());
        return new Move(shard, role, target.node(), target.address());
    }

    private void move(Begun begun) {
        Move move = begun.move();
        ShardId shard = move.shard();
        Set<ShardId> reached = new HashSet<>(Set.of(shard));
        state.moves().forEach(done -> reached.add(done.shard()));
        tried.stream().filter(step -> step.kind() == Kind.CHOOSE).forEach(step -> reached.add(step.shard()));
        int position = reached.size();
        replicas.forEach(replica -> reached.add(replica.shard().shard()));
        admin.progress()
                .accept("[" + position + "/" + reached.size() + "] moving shard " + shard + " to " + move.target());
        try {
            if (survey.peerOn(move.target()).isPresent()) {
                survey.awaitAny(List.of(move.target()));
            }
            new ShardMove(admin, begun.before(), node).finishAsFound(move.address());
        } catch (AdminException e) {
            rethrowIfFinal(e);
            if (!chosenHere.contains(shard)
                    && (e.kind() == AdminError.MEMBERS_CHANGED || e.kind() == AdminError.UNKNOWN_SHARD)) {
                // The shard has changed while no runner watched it.
                record(state.dropping(shard));
                decideAgain(shard);
            } else {
                problems.add(describe("shard " + shard, e));
            }
            return;
        }
        record(state.finishing(move));
        tried.add(new Step(Kind.DELETE_LEFTOVER, shard));
    }

    private void moveChunks(ShardId shard) {
        String subject = "chunks of shard " + shard;
        ShardDescriptor descriptor = survey.shards(ShardRecord.State.ACTIVE).stream()
                .filter(it -> it.shard().equals(shard))
                .findFirst()
                .orElseThrow();
        ClusterCalls calls = admin.calls();
        if (attempt(subject, () -> NodeRemoval.holdsChunks(calls, descriptor, node, calls.deadline()))
                .orElse(false)) {
            record(state.withChunks(shard, 0));
            if (!order.dryRun()) {
                attempt(subject, () -> rebuild(shard)).ifPresent(bytes -> record(state.withChunks(shard, bytes)));
            }
        }
    }

    private long rebuild(ShardId shard) {
        admin.progress().accept("moving the chunks of shard " + shard);
        reportedBytes = 0;
        Set<NodeId> preferred = newcomer.map(peer -> Set.of(peer.node())).orElse(Set.of());
        try (ClusterObjects objects = admin.objects(shard)) {
            Rebuild.Report report = objects.store().rebuild(new Rebuild.Plan(Set.of(), preferred, 0, true), this::show);
            report.left().forEach(left -> problems.add("chunks of shard " + shard + ": " + left));
            return report.bytes();
        } catch (IOException e) {
            throw new AdminException(AdminError.FAILED, e.getMessage(), e);
        }
    }

    private void show(Progress progress) {
        if (progress.doneBytes() - reportedBytes >= PROGRESS_STEP_BYTES) {
            reportedBytes = progress.doneBytes();
            admin.progress()
                    .accept((reportedBytes >> 20) + " of " + (progress.totalBytes() >> 20) + " MiB of chunks written");
        }
    }

    /** A split gives its halves to the nodes of the shard, even to one that takes no new shards. */
    private void checkForNewShards() {
        if (!order.dryRun() && problems().isEmpty() && newSurveys++ < MAX_NEW_SURVEYS && survey.missesShard()) {
            tried.remove(Step.of(Kind.CHECK_FOR_NEW_SHARDS));
            survey();
        }
    }

    /**
     * Returns the next step of an abort, or nothing at its end. Finished moves stay. Each begun one is withdrawn or finished.
     *
     * @throws AdminException {@code REFUSED} if the node has been removed, or if its removal may have been sent
     */
    public Optional<Runnable> nextOfAbort() {
        if (removed) {
            throw new AdminException(
                    AdminError.REFUSED, "node " + node + " has been removed, and that cannot be undone");
        }
        boolean emptied = state.chunkUse().isPresent() && state.begun().isEmpty() && replicas.isEmpty();
        if (newcomer.isPresent() && !keepsName() && (emptied || tried.contains(Step.of(Kind.REMOVE_NODE)))) {
            throw new AdminException(
                    AdminError.REFUSED, "all shards have left node " + node + ", and its removal may be under way");
        }
        for (Begun begun : state.begun()) {
            Step step = new Step(Kind.MOVE, begun.move().shard());
            if (!tried.contains(step)) {
                return Optional.of(() -> {
                    tried.add(step);
                    attempt("shard " + step.shard(), () -> settle(begun)).ifPresent(this::record);
                });
            }
        }
        return state.chunkUse()
                .filter(before -> !keepsName() && !tried.contains(Step.of(Kind.CLOSE)))
                .map(before -> () -> {
                    tried.add(Step.of(Kind.CLOSE));
                    admin.typed().useNode(node, before);
                });
    }

    private EvacuationState settle(Begun begun) {
        Move move = begun.move();
        boolean finished = new ShardMove(admin, begun.before(), node).abort(move.target(), move.address());
        return finished ? state.finishing(move) : state.dropping(move.shard());
    }

    private <T> Optional<T> attempt(String subject, Supplier<T> step) {
        try {
            return Optional.of(step.get());
        } catch (AdminException e) {
            rethrowIfFinal(e);
            problems.add(describe(subject, e));
            return Optional.empty();
        }
    }

    private static void rethrowIfFinal(AdminException e) {
        if (Thread.currentThread().isInterrupted()) {
            throw e;
        }
        Attempts.rethrowIfDenied(e);
    }

    private static String describe(String subject, AdminException e) {
        return subject + ": " + e.getMessage() + " [" + e.error() + "]";
    }

    private List<String> problems() {
        List<String> all = new ArrayList<>();
        survey.unknown().forEach((shard, failure) -> all.add(describe("members of shard " + shard, failure)));
        all.addAll(problems);
        survey.shards(ShardRecord.State.CREATING).stream()
                .filter(shard -> !removed && survey.memberAmong(shard.peers()).isPresent())
                .forEach(shard -> all.add("shard " + shard.shard() + ": it is still being created"));
        return all;
    }

    /** Returns what has been done so far, by this instance and by those before it. */
    public EvacuationReport report() {
        return new EvacuationReport(state.moves(), state.chunkShards(), state.chunkBytes(), problems(), removed);
    }
}
