package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.handover.ModelShard.Slot;
import io.quorate.failover.operations.handover.ModelSite.Finding;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.node.lineage.FamilyNotes;
import io.quorate.statemachine.node.lineage.HalfRefills;
import io.quorate.statemachine.node.lineage.LineagePort;
import io.quorate.statemachine.node.lineage.core.Moment;
import io.quorate.statemachine.node.lineage.core.Receiver;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three model sites and an arbiter in virtual time, with what happens between them without an operator. */
final class ModelSites {
    /** After this time, every periodic call is due again. */
    private static final long ROUND_NANOS = Duration.ofSeconds(30).toNanos();

    final ModelWorld world;
    final List<ModelSite> all = new ArrayList<>();

    /** What answers at addresses that are no site's own: a proxy, or a further node without replicas. */
    final Map<String, ModelSite> otherAddresses = new HashMap<>();

    final ModelArbiter arbiter = new ModelArbiter();
    final List<String> trace = new ArrayList<>();
    final SiteRules rules;

    private long nowMillis = 1_000_000;
    private long nowNanos;

    ModelSites(long seed) {
        this.world = new ModelWorld(seed);
        this.rules = new SiteRules(this);
        IntStream.rangeClosed(1, 3).forEach(number -> all.add(new ModelSite(this, new ModelCluster(number))));
    }

    /** No two steps have the same time, because the clock orders promotions that do not know of each other. */
    Moment now() {
        nowMillis += 100;
        return new Moment(nowMillis, nowNanos);
    }

    List<ModelSite> running() {
        return all.stream().filter(site -> site.up).toList();
    }

    /** Returns the shards of the sites that run. */
    List<ModelReplica> replicas() {
        return running().stream().flatMap(site -> site.all().stream()).toList();
    }

    ModelSite at(String address) {
        return all.stream()
                .filter(site -> site.cluster.address.equals(address))
                .findAny()
                .or(() -> Optional.ofNullable(otherAddresses.get(address)))
                .orElseThrow();
    }

    Optional<ModelReplica> find(List<String> addresses, ShardId shard) {
        return at(addresses.get(0)).find(shard);
    }

    Optional<ModelReplica> receiverOf(ModelReplica sender, Slot slot) {
        Receiver receiver = sender.receiverOf(slot);
        return find(receiver.addresses(), receiver.shard());
    }

    /** Lets everything arrive that can. */
    void settle() {
        for (int round = 0; round < 3; round++) {
            nowNanos += ROUND_NANOS;
            running().forEach(site -> ship(site, Integer.MAX_VALUE / 2));
            running().forEach(site -> site.tick(true));
        }
    }

    /** Lets some messages arrive. */
    void drift() {
        nowNanos += ROUND_NANOS;
        for (ModelSite site : running()) {
            site.tick(world.oneIn(2));
            if (world.oneIn(2)) {
                ship(site, 1 + world.random.nextInt(6));
            }
        }
    }

    void ship(ModelSite site, int most) {
        for (ModelReplica sender : site.all()) {
            for (Slot slot : List.copyOf(sender.shard().slots.values())) {
                slot.problem = receiverOf(sender, slot)
                        .filter(receiver -> site.reaches(receiver.site))
                        .map(receiver -> ship(sender, slot, receiver, most))
                        .orElse(Optional.of("the standby does not answer"));
                slot.introduced &= slot.problem.isEmpty();
            }
        }
    }

    private Optional<String> ship(ModelReplica sender, Slot slot, ModelReplica receiver, int most) {

        LineagePort.Connection link = sender.site.connectionTo(receiver.site.cluster.address);
        FamilyNotes notes = sender.site.lineage.notes();
        Optional<String> foreign = notes.objectionToReceiver(sender, slot.command.slot(), sender.receiverOf(slot), link)
                .or(() -> notes.objectionToShipping(sender, receiver.asReceiver(), link));
        if (foreign.isPresent()) {
            return foreign;
        }
        Optional<String> objection = receiver.shard().follow(sender.shard(), 0);
        if (objection.isPresent()) {
            fenceIfPromoted(sender, slot, receiver, link);
        }
        if (objection.isPresent() || slot.invalidated || receiver.hasFiles()) {
            return objection.or(() -> Optional.of("nothing is sent"));
        }
        if (sender.shard().isSealed()
                && !HalfRefills.isNeeded(
                        sender.id,
                        sender.site.cluster.routes.values(),
                        Optional.ofNullable(sender.site.cluster.plans.get(sender.id)),
                        receiver.shard().descriptor.generation())) {
            return Optional.of("the sender was split");
        }
        if (receiver.shard().entries.size() > sender.shard().entries.size()) {
            return Optional.of("the standby has more entries");
        }
        if (!slot.introduced
                || slot.introducedInTimeline != sender.shard().history().life()) {
            slot.introducedInTimeline = sender.shard().history().life();
            notes.introduce(sender, slot.command.slot(), sender.receiverOf(slot), false, link);
            slot.introduced = true;
            receiver.attachedAfter = rules.promotionCount();
            receiver.isCopy = sender.isCopy;
            if (receiver.range != sender.range && !ShipTarget.SPLIT_SLOTS.contains(slot.command.slot())) {
                receiver.range = sender.range;
                rules.acceptDestruction(); // The standby of a half deletes the other half's keys.
            }
        }
        receiver.shard().follow(sender.shard(), most);
        receiver.waits = true;
        slot.applied = receiver.shard().entries.size();
        return Optional.empty();
    }

    /** Follows {@code PromotionWatch}. */
    private void fenceIfPromoted(ModelReplica sender, Slot slot, ModelReplica receiver, LineagePort.Connection link) {
        LogHistory history = receiver.shard().history();
        if (sender.shard().history().isContinuedBy(history)
                && (sender.shard().isWritable()
                        || sender.shard().standing().fork().isEmpty())
                && !sender.site
                        .lineage
                        .notes()
                        .mayBeCopy(
                                sender,
                                history,
                                new Lsn(slot.applied > 0 ? slot.applied : slot.createdAt),
                                note -> link.ask(receiver.id, note))) {
            trace.add("  " + sender + " meets its successor");
            sender.demote(history);
        }
    }

    boolean isFed(ModelReplica standby) {
        return replicas().stream()
                .filter(sender -> sender.site.reaches(standby.site))
                .anyMatch(sender ->
                        sender.slotTo(standby).filter(slot -> slot.introduced).isPresent());
    }

    List<Finding> findings() {
        return running().stream().flatMap(site -> site.findings().stream()).toList();
    }

    /**
     * Takes all steps of a real procedure, and returns whether it finished.
     *
     * @param afterStep lets the model see what the step has changed
     */
    boolean run(Procedure<HandOverReport> procedure, Runnable afterStep) {
        try {
            for (int steps = 0; steps < 10_000; steps++) {
                world.nowNanos += 10 * ModelWorld.TICK_NANOS;
                NextStep<HandOverReport> step = procedure.next(world.nowNanos);
                if (step instanceof NextStep.Act<HandOverReport> act) {
                    try {
                        act.change().run();
                    } catch (AdminException e) {
                        procedure.recover(e);
                    }
                    afterStep.run();
                } else if (step instanceof NextStep.Wait<HandOverReport>) {
                    running().forEach(any -> ship(any, 100));
                } else {
                    return true;
                }
            }
        } catch (AdminException refused) {
            trace.add("  refused: " + refused.getMessage());
            return false;
        }
        throw new AssertionError("the procedure does not end");
    }

    ModelPort portOf(ModelSite site) {
        return new ModelPort(world, site.cluster, new ModelPort.Network() {
            @Override
            public <R> R send(ModelPort.Call<R> call) {
                return call.effect().get();
            }
        });
    }

    /** Returns whether the site has a shard that took the key. */
    boolean write(ModelSite site, String key) {
        Optional<ModelReplica> owner = site.all().stream()
                .filter(replica -> replica.range.has(key) && replica.servesClients())
                .findFirst();
        owner.ifPresent(replica -> {
            replica.shard().write(key);
            rules.acknowledged.add(key);
        });
        return owner.isPresent();
    }

    String describe() {
        return all.stream()
                .flatMap(site -> site.all().stream())
                .map(replica -> replica + (replica.site.lost ? " is lost" : replica.isCopy ? " is a copy" : "") + ": "
                        + replica.neighbors().state() + " " + replica.range + " " + replica.shard().entries + " "
                        + replica.shard().standing())
                .collect(Collectors.joining("\n", String.join("\n", trace) + "\n", ""));
    }
}
