package io.quorate.failover.arbiter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.failover.arbiter.core.ArbiterRecord;
import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.failover.arbiter.core.TakeoverCore;
import io.quorate.failover.arbiter.core.Vote;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.ShardGuard;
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
        setup = new GuardSetup(node.cluster(), node.settings().tls());
        standby = new StandbyRequests(duties, node.settings().tls());

        node.serveToReaders(ArbiterProtocol.STATUS, call -> status(led(call)));
        node.serveChange(ArbiterProtocol.SET, call -> setup.set(led(call), call));
        node.serveChange(
                ArbiterProtocol.REMOVE,
                call -> remove(led(call), call.path("force").asBoolean()));
        node.serveChange(ArbiterProtocol.TAKE_OVER, call -> standby.takeOver(led(call)));

        node.serveRead(ArbiterProtocol.STANDBY_POLL, call -> standby.poll(led(call), call));
        node.serveChange(ArbiterProtocol.STANDBY_GUARD, call -> standby.guard(led(call), call));
        node.serveChange(
                ArbiterProtocol.STANDBY_RELEASE,
                call -> ArbiterProtocol.answer(standby.release(led(call), ArbiterProtocol.id(call))));

        // A heartbeat is served as a read, because one a second would flood the audit log.
        node.serveRead(
                ArbiterProtocol.RECORD_POLL,
                call -> update(
                        call,
                        record -> ArbiterProtocol.beat(call).map(record::beat).orElse(record)));
        node.serveChange(ArbiterProtocol.RECORD_CREATE, call -> update(call, ArbiterRecord::create));
        node.serveChange(
                ArbiterProtocol.RECORD_CLAIM,
                call -> update(call, record -> record.claim(call.path("beats").asLong())));
        node.serveChange(ArbiterProtocol.RECORD_RELEASE, call -> update(call, ArbiterRecord::release));
        duties.start();
    }

    private GuardedShard led(JsonNode arguments) {
        ShardId shard = new ShardId(DescriptorJson.text(arguments, "shard"));
        return node.shards()
                .find(shard)
                .map(GuardedShard::new)
                .filter(GuardedShard::leads)
                .orElseThrow(() -> new AdminException("NOT_LEADER", "this node does not lead shard " + shard));
    }

    private JsonNode update(JsonNode arguments, UnaryOperator<ArbiterRecord> rule) {
        return ArbiterStore.update(led(arguments).replica(), arguments, rule);
    }

    private JsonNode remove(GuardedShard shard, boolean force) {
        shard.confirmedTerms().ifPresent(terms -> {
            if (terms.stage() == GuardStage.PRIMARY) {
                setup.remove(shard, terms, force);
            } else if (standby.release(shard, terms.id()) != Vote.RELEASED) {
                throw ArbiterProtocol.refused("standby " + shard.name() + " is being promoted, which cannot be undone");
            }
        });
        shard.swap(shard.guardWithoutTerms(), ShardGuard.ABSENT);
        return ClusterCalls.none();
    }

    private JsonNode status(GuardedShard shard) {
        ObjectNode answer = ClusterCalls.none();
        shard.confirmedTerms()
                .filter(terms -> terms.stage() != GuardStage.RELEASED)
                .ifPresent(terms -> {
                    answer.put("stage", terms.stage().name())
                            .put("fenced", shard.fencing().isFenced())
                            .put("standby", shard.standing().standby())
                            .put("arbiterShard", terms.arbiter().shard().value())
                            .put("slot", terms.slot())
                            .put("promoteAfterMillis", terms.promoteAfter().toMillis());
                    terms.arbiter().addresses().forEach(answer.putArray("addresses")::add);
                    duties.problems(shard, terms).forEach(answer.putArray("problems")::add);
                    long applied = shard.replica().status().applied().value();
                    duties.driver(shard, terms).ifPresent(driver -> answer.put(
                                    "silenceMillis",
                                    driver.ask(TakeoverCore::silence).toMillis())
                            .put("lagEntries", Math.max(0, driver.ask(TakeoverCore::primaryLsn) - applied)));
                });
        return answer;
    }

    @Override
    public void stop() {
        duties.close();
    }
}
