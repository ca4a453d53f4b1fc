package io.quorate.statemachine.node;

import io.quorate.statemachine.client.trace.CallSettings;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.cluster.ship.ShippingConfig;
import io.quorate.statemachine.node.ops.ExpectedModules;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.wal.resource.HeapShares;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * The settings of a {@link NodeBuilder} that are not in {@link NodeConfig}.
 *
 * @param interceptor sees every call that arrives at the node's port
 * @param allowAnybody as {@link NodeBuilder#allowAnybody}
 */
record NodeExtras(
        Optional<BootstrapPlan> bootstrap,
        Optional<ServerInterceptor> interceptor,
        ShippingConfig shipping,
        ExpectedModules modules,
        Periods periods,
        HeapShares heap,
        CallSettings calls,
        boolean allowAnybody) {}
