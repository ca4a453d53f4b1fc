package io.quorate.statemachine.node;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.admin.EngineChecks;
import io.quorate.statemachine.cluster.admin.KeyClaims;
import io.quorate.statemachine.cluster.admin.MessageSenders;
import io.quorate.statemachine.cluster.admin.ShardCreation;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Switchover;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.replica.KvOwnership;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.plan.Plan;
import io.quorate.topology.plan.Step;
import io.quorate.topology.plan.Topology;
import io.quorate.topology.plan.Topology.Shard;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.stripe.TierPolicy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The topology of a cluster, over the network: how it is, and the steps that change it. Blocking. */
public final class ClusterTopology {
    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final MemberChanges changes;

    ClusterTopology(ClusterAdmin admin, ClusterCalls calls, MemberChanges changes) {
        this.changes = changes;
        this.admin = admin;
        this.calls = calls;
    }

    /**
     * How it is.
     *
     * @param version grows with each change of a node, a shard or a route
     * @param silent nodes that did not answer
     */
    public record Look(long version, Topology topology, Set<NodeId> silent) {
        public Look {
            silent = Set.copyOf(silent);
        }
    }

    /** Of all nodes, shards and routes of the cluster's metadata. What only a shard's leader knows is taken as none where there is no leader. */
    public Look look() {
        ShardOps.Routes routes = routes();
        Census all = calls.everybody();
        Map<NodeId, String> zones = new TreeMap<>();
        readable(all.registered()).forEach(node -> zones.put(node.node(), node.zone()));
        Map<ShardId, ReplicaStatus> leaders = leaders(all.nodes());
        Map<ShardId, Shard> shards = new TreeMap<>();
        for (ShardRecord record : readable(all.shards())) {
            ShardDescriptor shard = record.descriptor();
            if (record.state() == ShardInfo.State.ACTIVE) {
                shards.put(shard.shard(), read(shard, Optional.ofNullable(leaders.get(shard.shard()))));
            }
        }
        Set<NodeId> silent = new TreeSet<>(zones.keySet());
        all.nodes().forEach(status -> silent.remove(status.node()));
        return new Look(routes.version(), new Topology(zones, shards, byName(routes)), silent);
    }

    /**
     * The steps to a wanted topology.
     *
     * @param seen the cluster that they are for
     * @param outdated whether there are steps, and the cluster has changed since the wanted topology was made from it. They may undo that
     */
    public record Planned(Look seen, List<Step> steps, boolean outdated) {
        public Planned {
            steps = List.copyOf(steps);
        }
    }

    /**
     * Plans the steps to a topology, and changes nothing. What that omits stays as it is.
     *
     * @param version of the look from which it was made, if it was
     * @throws AdminException {@code REFUSED} if no steps lead there
     */
    public Planned plan(Topology wanted, Optional<Long> version) {
        Look now = look();
        try {
            List<Step> steps = Plan.steps(now.topology(), wanted, now.silent());
            return new Planned(
                    now,
                    steps,
                    !steps.isEmpty()
                            && version.filter(it -> it != now.version()).isPresent());
        } catch (IllegalArgumentException e) {
            throw new AdminException("REFUSED", e.getMessage(), e);
        }
    }

    /**
     * For a caller that has waited since it planned, such as for a confirmation.
     *
     * @throws AdminException {@code REFUSED} if a node, a shard or a route has changed since
     */
    public void requireCurrent(Planned planned) {
        if (routes().version() != planned.seen().version()) {
            throw new AdminException(
                    "REFUSED", "the cluster has changed while this waited; nothing was done, run it again");
        }
    }

    /** As {@link #apply(Look, List, Consumer)}, but refuses a plan that is outdated. */
    public void apply(Planned planned, Consumer<Step> begins) {
        if (planned.outdated()) {
            throw new AdminException(
                    "REFUSED",
                    "the cluster has changed since the file was made from it, be it by a part of the file: see 'quorate topology"
                            + " plan', and take the line with the version out if its steps are right");
        }
        apply(planned.seen(), planned.steps(), begins);
    }

    /** Names of the routes that send keys to a shard, in order. */
    public List<String> routesTo(ShardId shard) {
        return byName(routes()).entrySet().stream()
                .filter(route -> route.getValue()
                        .filter(known -> known.shards().contains(shard))
                        .isPresent())
                .map(Map.Entry::getKey)
                .toList();
    }

    private ShardOps.Routes routes() {
        return calls.onMetadata(ShardOps.ROUTES, EMPTY);
    }

    private static Map<String, Optional<Route>> byName(ShardOps.Routes routes) {
        Map<String, Optional<Route>> byName = new TreeMap<>();
        routes.routes().forEach((name, route) -> byName.put(name, Optional.of(route)));
        return byName;
    }

    private static <T> T readable(Optional<T> list) {
        return list.orElseThrow(() -> new AdminException(
                "METADATA_UNAVAILABLE",
                "the cluster's metadata could be read a moment ago, and cannot now; try again"));
    }

    /** Those of the latest terms. */
    private static Map<ShardId, ReplicaStatus> leaders(List<NodeStatus> nodes) {
        return nodes.stream()
                .flatMap(node -> node.shards().stream())
                .filter(ReplicaStatus::leads)
                .collect(Collectors.toMap(
                        ReplicaStatus::shard,
                        leader -> leader,
                        (one, other) -> one.epoch() > other.epoch() ? one : other));
    }

    private static Shard read(ShardDescriptor shard, Optional<ReplicaStatus> leader) {
        Map<NodeId, Role> members = new TreeMap<>();
        List<Peer> peers = leader.map(ReplicaStatus::peers).orElse(shard.peers());
        peers.forEach(peer -> members.put(peer.id().node(), peer.role()));
        return new Shard(
                Optional.of(shard.application()),
                leader.map(ReplicaStatus::isStandby).orElse(shard.standby()),
                (int) members.values().stream().filter(Role::votes).count(),
                members,
                leader.flatMap(ReplicaStatus::stripes).map(Redundancy::parse),
                Optional.of(shard.consensus()).filter(engine -> !engine.equals(Consensus.RAFT)));
    }

    /**
     * Carries out the steps of a plan, and waits until each is done. May be repeated. No route is changed before all were looked at.
     * This notices a change of a shard's members only from that shard's first step on: prefer {@link #apply(Look, List, Consumer)}.
     *
     * @param begins hears of each step
     * @throws AdminException if one is refused, or was not confirmed
     */
    public void apply(List<Step> steps, Consumer<Step> begins) {
        apply(steps, begins, new PlannedMembers(changes, Map.of()));
    }

    /**
     * Carries out steps that were planned for what a look saw. Each change of members is conditional on the members of that look and on
     * the steps before it. After a failure, look and plan again.
     *
     * @param begins hears of each step
     * @throws AdminException {@link ShardMembers#CHANGED} if another caller has changed the members of a shard; the earlier steps stay done
     */
    public void apply(Look seen, List<Step> steps, Consumer<Step> begins) {
        apply(steps, begins, new PlannedMembers(changes, seen.topology().shards()));
    }

    private void apply(List<Step> steps, Consumer<Step> begins, PlannedMembers members) {
        List<Step.Send> sends = steps.stream()
                .filter(Step.Send.class::isInstance)
                .map(Step.Send.class::cast)
                .toList();
        for (Step step : steps) {
            if (step instanceof Step.Create create) {
                checkEngine(create);
            }
        }
        for (Step step : steps) {
            begins.accept(step);
            if (sends.indexOf(step) == 0) {
                sends.forEach(send -> send(send, sends, false));
                keepDestinations(sends);
            }
            apply(step, sends, members);
        }
        try {
            new KeyClaims(calls, admin.progress())
                    .beginAll(sends.stream().flatMap(send -> send.to().stream()).toList());
        } catch (AdminException e) { // The topology is as wanted, so a repetition would have no step.
            admin.progress()
                    .accept("some shards may still take the keys of others; see 'quorate status': " + e.getMessage());
        }
    }

    /**
     * Makes a shard refuse the keys that its routes send to other shards, and deletes nothing. A new route does that for its shards by
     * itself. The application must name its keys and trim, as tables do.
     *
     * @throws AdminException {@code FAILED} if the shard holds data of such keys, and then stays as it was; {@code REFUSED} if it cannot
     *     make a claim
     */
    public void claimKeys(ShardId shard) {
        new KeyClaims(calls, admin.progress()).run(shard);
    }

    private void keepDestinations(List<Step.Send> sends) {
        Map<String, Route> before = routes().routes();
        Map<String, Route> after = new TreeMap<>(before);
        sends.forEach(
                send -> after.compute(send.route(), (name, old) -> send.to().orElse(null)));
        new MessageSenders(calls).prepare(before, after, admin.progress());
    }

    private void apply(Step step, List<Step.Send> sends, PlannedMembers members) {
        switch (step) {
            case Step.Place place -> admin.typed().placeNode(place.node(), place.zone());
            case Step.Create create -> {
                create(create);
                members.created(create.shard(), create.form());
            }
            case Step.Add add -> {
                Peer peer = registered(add.node(), add.role());
                // Whichever node answers at the address is added, so check that it is this one.
                calls.eventually(
                        System.nanoTime() + ClusterCalls.STEP.toNanos(),
                        "node " + add.node(),
                        () -> calls.call(peer, NodeOps.HELLO, EMPTY));
                members.add(add.shard(), peer.address(), add.role());
            }
            case Step.Remove remove -> members.remove(remove.shard(), remove.node());
            case Step.Stripe stripe -> stripe(stripe);
            case Step.Send send -> send(send, sends, true);
        }
    }

    private void create(Step.Create create) {
        new ShardCreation(calls, admin.progress()).create(arguments(create));
    }

    private static ShardOps.Create arguments(Step.Create create) {
        Shard form = create.form();
        List<NodeId> voters = new ArrayList<>();
        form.members().forEach((node, role) -> {
            if (role == Role.VOTER) {
                voters.add(node);
            }
        });
        int replicas = voters.isEmpty() ? form.voters() : voters.size();
        return ShardOps.Create.of(
                create.shard(), create.application(), form.standby(), voters, replicas, create.consensus());
    }

    /** Checks a new shard's engine with all its members, including those that later steps add. */
    private void checkEngine(Step.Create create) {
        long deadline = calls.deadline();
        new ShardCreation(calls, admin.progress())
                .plan(arguments(create), deadline)
                .ifPresent(planned -> {
                    List<Peer> members = new ArrayList<>(planned.peers());
                    create.form().members().forEach((node, role) -> {
                        if (role != Role.VOTER) {
                            members.add(registered(node, role));
                        }
                    });
                    new EngineChecks(calls).checkMembers(planned.withPeers(members), deadline);
                });
    }

    private Peer registered(NodeId node, Role role) {
        return changes.registered(node, calls.deadline())
                .orElseThrow(() -> new AdminException("UNKNOWN_NODE", "the cluster has no node " + node))
                .withRole(role);
    }

    private void stripe(Step.Stripe stripe) {
        try (ClusterObjects objects = admin.objects(stripe.shard())) {
            TierPolicy before = objects.tiering().orElse(TierPolicy.of(stripe.redundancy()));
            objects.store().tier(Optional.of(before.with(stripe.redundancy())));
        } catch (IOException e) {
            throw e.getCause() instanceof AdminException known
                    ? known
                    : new AdminException("REFUSED", e.getMessage(), e);
        }
    }

    /**
     * Whoever still goes by the old route writes to the shards named there. So those whose keys others get take no more writes, for good: they
     * are standbys already, and those that get their keys began as copies of them and have all of their log.
     *
     * @param all that the plan has
     * @param forGood else it is only made sure that this would not be refused
     */
    private void send(Step.Send step, List<Step.Send> all, boolean forGood) {
        String name = step.route();
        Optional<Route> to = step.to();
        ShardOps.Routes routes = routes();
        Map<String, Optional<Route>> after = byName(routes);
        all.forEach(send -> after.put(send.route(), send.to()));
        Optional<Route> last = Optional.ofNullable(routes.last().get(name));
        Map<ShardId, Set<ShardId>> moves =
                last.isPresent() && to.isPresent() ? moves(name, last.get(), after) : Map.of();
        List<ShardId> split = List.copyOf(moves.keySet());
        calls.onMetadata(ShardOps.CHANGE_ROUTE, new ShardOps.Reroute(name, true, last, to, split));
        List<ShardRecord> there = calls.shards(calls.deadline());

        moves.forEach((loser, gainers) -> {
            if (there.stream().anyMatch(record -> record.descriptor().shard().equals(loser))) {
                checkNoTimers(loser, gainers);
                gainers.forEach(gainer -> handOver(loser, gainer, forGood));
            }
        });
        if (forGood) {
            calls.onMetadata(ShardOps.CHANGE_ROUTE, new ShardOps.Reroute(name, false, last, to, split));
        } else {
            to.ifPresent(route -> checkOwned(name, route, last, there));
        }
    }

    /** Refuses to send a half of a split the keys that it would reject. A shard that does not answer must not block the route. */
    private void checkOwned(String name, Route route, Optional<Route> last, List<ShardRecord> there) {
        Set<ShardId> gainers = last.map(before -> route.moves(before).keySet()).orElse(Set.copyOf(route.shards()));
        there.stream()
                .filter(record -> record.state() == ShardInfo.State.ACTIVE)
                .map(ShardRecord::descriptor)
                .filter(shard ->
                        gainers.contains(shard.shard()) && !shard.consensus().isMultiMaster())
                .filter(shard -> !enforcedKeys(shard).ownsAllOf(route, shard.shard()))
                .map(ShardDescriptor::shard)
                .findFirst()
                .ifPresent(shard -> {
                    throw new AdminException(
                            "WRONG_SHARD",
                            "route " + name + " would send shard " + shard + " keys that it has given to other shards;"
                                    + " choose another shard, or first run 'quorate shards trim " + shard
                                    + " --accept-all'");
                });
    }

    /** An application that names no keys takes every key, but would delete some while it trims. */
    private OwnedKeys enforcedKeys(ShardDescriptor shard) {
        try {
            long deadline = System.nanoTime() + ClusterCalls.STEP.toNanos();
            HandOverOps.LogState state =
                    calls.onLeader(shard.shard(), HandOverOps.STATE, new LogOps.Of(shard.shard()), deadline);
            boolean refuses = KvOwnership.appliesTo(shard.application())
                    || state.namesKeys().orElse(false);
            return refuses || state.keys().stage() == OwnedKeys.Stage.DROPPING ? state.keys() : OwnedKeys.ALL;
        } catch (AdminException unknown) {
            return OwnedKeys.ALL;
        }
    }

    /** A plan does not know what a route was before it was ended. */
    private static Map<ShardId, Set<ShardId>> moves(String name, Route last, Map<String, Optional<Route>> after) {
        try {
            return Plan.moves(name, last, after);
        } catch (IllegalArgumentException e) {
            throw new AdminException("REFUSED", e.getMessage(), e);
        }
    }

    private void checkNoTimers(ShardId loser, Set<ShardId> gainers) {
        boolean mayFireTwice = (gainers.size() > 1 || routesTo(loser).size() > 1)
                && admin.typed()
                        .leader(loser)
                        .versions()
                        .filter(versions -> versions.featureLevel() >= VersionSupport.EMBEDDING)
                        .isPresent();
        if (mayFireTwice
                && calls.onLeader(HandOverOps.STATE, new LogOps.Of(loser)).timers() > 0) {
            throw new AdminException(
                    "HAS_TIMERS",
                    "shard " + loser
                            + " has pending timers, which each of its copies would fire: use 'quorate shards split'."
                            + " If you began by hand, first remove the copies, and promote and detach the original");
        }
    }

    private void handOver(ShardId loser, ShardId gainer, boolean forGood) {
        if (!admin.typed().leader(loser).isStandby()) {
            throw new AdminException(
                    "STILL_WRITABLE",
                    "keys would go from shard " + loser + " to " + gainer
                            + ", and it still takes writes: use 'quorate shards split'");
        }
        Optional<Bytes> successor = admin.typed().leader(gainer).history();
        Switchover left;
        try {
            left = calls.onLeader(LogOps.DEMOTE, new LogOps.Demote(loser, Optional.of(forGood), successor));
        } catch (AdminException e) {
            throw e.error().equals("REFUSED")
                    ? new AdminException(
                            "NO_COPY",
                            "keys would go from shard " + loser + " to " + gainer
                                    + ", which did not begin as a copy of it, or was not promoted: " + e.getMessage()
                                    + ". docs/topology.md shows how a shard is split",
                            e)
                    : e;
        }
        long missing = left.lsn() - left.fork().orElse(0L);
        if (missing > 0) {
            throw new AdminException(
                    "INCOMPLETE",
                    "shard " + gainer + " was promoted before it had the last " + missing + " entries of " + loser
                            + "; let that take writes again ('quorate standby promote " + loser
                            + "'), and recreate all of its copies");
        }
    }
}
