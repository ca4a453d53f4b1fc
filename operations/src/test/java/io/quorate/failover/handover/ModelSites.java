package io.quorate.failover.handover;

import static io.quorate.failover.handover.ModelSite.SHARD;

import io.quorate.failover.handover.ModelShard.Slot;
import io.quorate.failover.handover.ModelSite.Finding;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.ship.ShipTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Three model sites in virtual time, with what happens between them without an operator: shipping, and the calls of the lineage. */
final class ModelSites {
    final ModelWorld world;
    final List<ModelSite> all;
    final List<String> trace = new ArrayList<>();
    final SiteRules rules;
    private long nowMillis = 1_000_000;

    ModelSites(long seed) {
        this.world = new ModelWorld(seed);
        // No two events have the same time, because the clock orders promotions that do not know of each other.
        LongSupplier clock = () -> nowMillis += 100;
        this.all = List.of(new ModelSite(1, clock), new ModelSite(2, clock), new ModelSite(3, clock));
        this.rules = new SiteRules(this);
    }

    List<ModelSite> running() {
        return all.stream().filter(site -> site.up).toList();
    }

    ModelSite at(ShipTarget target) {
        return all.stream()
                .filter(site -> target.addresses().contains(site.cluster.address))
                .findAny()
                .orElseThrow();
    }

    /** Lets everything arrive that can. */
    void settle() {
        for (int round = 0; round < 3; round++) {
            running().forEach(this::callPartners);
            running().forEach(site -> ship(site, Integer.MAX_VALUE / 2));
        }
    }

    /** Lets some messages arrive. */
    void drift() {
        for (ModelSite site : running()) {
            site.tick();
            if (world.oneIn(2)) {
                callPartners(site);
            }
            if (world.oneIn(2)) {
                ship(site, 1 + world.random.nextInt(6));
            }
        }
    }

    void callPartners(ModelSite site) {
        site.tick();
        for (ModelSite other : all) {
            if (site.reaches(other) && site.lineage.calls(other.lineage)) {
                other.lineage.learn(site.lineage.family());
                other.tick();
                site.lineage.learn(other.lineage.family());
                site.tick();
                rules.checkAfterContact(site, other);
            }
        }
    }

    void ship(ModelSite site, int most) {
        for (ModelShard shard : site.shards()) {
            for (Slot slot : List.copyOf(shard.slots.values())) {
                slot.problem = ship(site, shard, slot, most);
                slot.introduced &= slot.problem.isEmpty();
            }
        }
    }

    private Optional<String> ship(ModelSite site, ModelShard sender, Slot slot, int most) {
        ShipTarget target = slot.target.orElseThrow();
        ModelSite other = at(target);
        Optional<ModelShard> found =
                other.cluster.find(target.shard().orElse(sender.id)).filter(any -> site.reaches(other));
        if (found.isEmpty()) {
            return Optional.of("the standby does not answer");
        }
        ModelShard receiver = found.get();
        Optional<String> objection = receiver.follow(sender, 0);
        if (other != site && objection.isPresent()) {
            fenceIfPromoted(site, sender, other, receiver);
        }
        if (objection.isPresent() || slot.invalidated || other != site && !other.files.isEmpty()) {
            return objection.or(() -> Optional.of("nothing is sent"));
        }
        if (receiver.entries.size() > sender.entries.size()) {
            return Optional.of("the standby has more entries");
        }
        if (other != site
                && (!slot.introduced
                        || slot.introducedInTimeline != sender.history().life())) {
            slot.introducedInTimeline = sender.history().life();
            site.lineage.introduce(site.replica(), slot.command.slot(), other.lineage, other.replica());
            slot.introduced = true;
            other.isCopy = site.isCopy;
        }
        receiver.follow(sender, most);

        slot.applied = receiver.entries.size();
        return Optional.empty();
    }

    /** Follows {@code PromotionWatch}. */
    private static void fenceIfPromoted(ModelSite site, ModelShard sender, ModelSite other, ModelShard receiver) {
        if (sender.history().isContinuedBy(receiver.history())
                && (sender.isWritable() || sender.standing().fork().isEmpty())
                && !site.lineage.mayBeCopy(site.replica(), other.lineage, receiver.history())) {
            site.demote(receiver.history());
        }
    }

    boolean shipsTo(ModelSite primary, ModelSite standby) {
        return primary.replica().slots().values().stream().anyMatch(target -> at(target) == standby);
    }

    boolean isFed(ModelSite standby) {
        return running().stream()
                .filter(site -> site != standby)
                .flatMap(site -> site.shard().stream())
                .flatMap(shard -> shard.slots.values().stream())
                .anyMatch(slot -> slot.introduced && at(slot.target.orElseThrow()) == standby);
    }

    List<ModelSite> rivalsOf(ModelSite site) {
        return all.stream()
                .filter(other -> site.reaches(other)
                        && site.lineage.watches(other.lineage)
                        && (other.isPrimary() || other.servesHalves()))
                .toList();
    }

    List<Finding> findings() {
        return running().stream()
                .flatMap(site -> site.findings(rivalsOf(site), isFed(site)).stream())
                .toList();
    }

    /** Takes all steps of a real procedure, and returns whether it finished. */
    boolean run(ModelSite site, Procedure<HandOverReport> procedure) {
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
                } else if (step instanceof NextStep.Wait<HandOverReport>) {
                    running().forEach(any -> ship(any, 100));
                } else {
                    site.tick();
                    return true;
                }
            }
        } catch (AdminException refused) {
            trace.add("  refused: " + refused.getMessage());
            return false;
        }
        throw new AssertionError("the procedure at " + site + " does not end");
    }

    ModelPort portOf(ModelSite site) {
        return new ModelPort(world, site.cluster, new ModelPort.Network() {
            @Override
            public <R> R send(ModelPort.Call<R> call) {
                return call.effect().get();
            }
        });
    }

    /** Returns whether the site has a primary, or halves, that took the key. */
    boolean write(ModelSite site, String key) {
        Optional<ModelShard> owner =
                site.writable().stream().filter(shard -> shard.owns(key)).findFirst();
        owner.ifPresent(shard -> {
            shard.write(key);
            rules.acknowledged.add(key);
        });
        return owner.isPresent();
    }

    String describe() {
        return all.stream()
                .map(site -> site + (site.lost ? " is lost" : site.isCopy ? " is a copy" : "") + ": "
                        + site.cluster
                                .find(SHARD)
                                .map(shard -> shard.entries + " " + shard.standing())
                                .orElse("no shard"))
                .collect(Collectors.joining("\n", String.join("\n", trace) + "\n", ""));
    }
}
