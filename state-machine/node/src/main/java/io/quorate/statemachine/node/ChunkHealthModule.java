package io.quorate.statemachine.node;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.node.stripe.ChunkSurveys;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the surveys of striped objects current, and adds their findings to the node's status. */
final class ChunkHealthModule implements NodeModule {

    private final ChunkSurveys surveys;
    private Optional<Future<?>> polling = Optional.empty();

    ChunkHealthModule(ChunkSurveys surveys) {
        this.surveys = surveys;
    }

    @Override
    public void start(ModuleContext node) {
        ShardHost host = node.shards();
        node.addFindingsToStatus(() -> surveys.findings(host.all(), () -> incarnations(node)));
        polling = Optional.of(PeriodicWork.handOff(
                host.executors().scheduler(),
                host.executors().workers(),
                "the survey of striped objects",
                () -> surveys.poll(host.served().active(), () -> incarnations(node)),
                host.periods().stripeCheck().toMillis()));
    }

    /** A node that was wiped or replaced has a new incarnation, which makes the earlier surveys worthless. */
    private static Set<PeerId> incarnations(ModuleContext node) {
        return Stream.concat(
                        node.shards().addresses().peers().stream().map(Peer::id),
                        node.membership().stream()
                                .flatMap(service -> service.view().members().stream())
                                .map(status -> status.member().id()))
                .collect(Collectors.toSet());
    }

    @Override
    public void stop() {
        polling.ifPresent(work -> work.cancel(false));
    }
}
