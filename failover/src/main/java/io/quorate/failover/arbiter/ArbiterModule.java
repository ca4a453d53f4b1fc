package io.quorate.failover.arbiter;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.failover.arbiter.ArbiterProtocol.Ballot;
import io.quorate.failover.arbiter.ArbiterProtocol.Voted;
import io.quorate.failover.arbiter.core.ArbiterRecord;
import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.failover.arbiter.core.TakeoverCore;
import io.quorate.failover.arbiter.core.Vote;
import io.quorate.failover.procedure.calls.ArbiterCalls;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.protocol.ShardRequest;
import io.quorate.statemachine.node.lineage.HostedView;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.ShardGuard;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Lets a node take part in promotions with an arbiter, at any of the three sites. */
public final class ArbiterModule implements NodeModule {
    private ModuleContext node;
    private GuardDuties duties;
    private GuardSetup setup;
    private StandbyRequests standby;

    @Override
    public void start(ModuleContext context) {
        node = context;
        duties = new GuardDuties(node);
        setup = new GuardSetup(node.cluster(), node.connector());
        standby = new StandbyRequests(duties, node.connector());

        node.serve(ArbiterProtocol.STATUS, call -> status(led(call)));
        node.serve(ArbiterCalls.SET, call -> setup.set(led(call), call));
        node.serve(ArbiterCalls.REMOVE, call -> remove(led(call), call));
        node.serve(ArbiterProtocol.TAKE_OVER, call -> standby.takeOver(led(call)));

        node.serve(ArbiterProtocol.STANDBY_POLL, call -> standby.poll(led(call), call));
        node.serve(ArbiterProtocol.STANDBY_GUARD, call -> standby.guard(led(call), call));
        node.serve(
                ArbiterProtocol.STANDBY_RELEASE,
                call -> new Voted(standby.release(led(call), call.id()), "", Optional.empty()));

        node.serve(
                ArbiterProtocol.RECORD_POLL,
                call -> update(call, record -> call.beat().map(record::beat).orElse(record)));
        node.serve(ArbiterProtocol.RECORD_CREATE, call -> update(call, ArbiterRecord::create));
        node.serve(
                ArbiterProtocol.RECORD_CLAIM,
                call -> update(call, record -> record.claim(call.beats().orElse(0L))));
        node.serve(ArbiterProtocol.RECORD_RELEASE, call -> update(call, ArbiterRecord::release));
        duties.start();
    }

    private GuardedShard led(ShardRequest request) {
        ShardId shard = request.shard();
        return node.shards()
                .find(shard)
                .map(GuardedShard::new)
                .filter(GuardedShard::leads)
                .orElseThrow(() -> new AdminException(AdminError.NOT_LEADER, "this node does not lead shard " + shard));
    }

    private Voted update(Ballot arguments, UnaryOperator<ArbiterRecord> rule) {
        return ArbiterStore.update(led(arguments).replica(), arguments.id(), rule);
    }

    private Empty remove(GuardedShard shard, ArbiterCalls.Remove request) {
        // The terms are read first, so they cannot be those that the shard was given in a later timeline.
        Optional<GuardTerms> present = shard.confirmedTerms();
        if (request.untilTimeline() > 0 && shard.standing().history().life() > request.untilTimeline()) {
            return EMPTY;
        }
        node.lineage()
                .flatMap(lineage -> lineage.removeLostArbiter(new HostedView(shard.replica()), request.force()))
                .ifPresent(other -> {
                    throw ArbiterProtocol.refused(
                            "shard " + shard.name() + " has lost its arbiter in a recovery, and " + other
                                    + " may have been promoted. If it certainly takes no writes and never will, run 'quorate standby arbiter remove --force'");
                });
        present.ifPresent(terms -> {
            if (terms.stage() == GuardStage.PRIMARY) {
                setup.remove(shard, terms, request.force());
            } else if (standby.release(shard, terms.id()) != Vote.RELEASED) {
                throw ArbiterProtocol.refused("standby " + shard.name() + " is being promoted, which cannot be undone");
            }
        });
        shard.swap(shard.guardWithoutTerms(), ShardGuard.ABSENT);
        return EMPTY;
    }

    private ArbiterProtocol.Status status(GuardedShard shard) {
        Optional<GuardTerms> terms = shard.termsInForce().filter(it -> it.stage() != GuardStage.RELEASED);
        Optional<TakeoverDriver> driver = terms.flatMap(it -> duties.driver(shard, it));
        long applied = shard.replica().status().applied().value();
        return new ArbiterProtocol.Status(
                terms.map(GuardTerms::stage),
                terms.map(it -> shard.fencing().isFenced()),
                terms.map(it -> shard.standing().standby()),
                terms.map(it -> it.arbiter().shard()),
                terms.map(GuardTerms::slot),
                terms.map(GuardTerms::promoteAfter),
                terms.map(it -> it.arbiter().addresses()),
                terms.map(it -> duties.problems(shard, it)),
                driver.map(it -> it.ask(TakeoverCore::silence)),
                driver.map(it -> Math.max(0, it.ask(TakeoverCore::primaryLsn) - applied)));
    }

    @Override
    public void stop() {
        duties.close();
    }
}
