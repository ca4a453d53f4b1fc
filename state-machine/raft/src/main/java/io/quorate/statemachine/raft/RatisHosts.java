package io.quorate.statemachine.raft;

import io.quorate.statemachine.shard.address.AddressExchange;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import org.apache.ratis.grpc.server.GrpcServices;

/** Opens the host of a whole node. It is separate from {@link RatisShardHost}, whose constructors are stable. */
public final class RatisHosts {
    private RatisHosts() {}

    /** @throws IOException as the constructors of {@link RatisShardHost} do */
    public static RatisShardHost open(
            HostConfig config,
            Function<RatisShardHost, GrpcServices.Customizer> services,
            AddressExchange.Settings exchange,
            Periods periods,
            HeapShares heap)
            throws IOException {
        return new RatisShardHost(config, services, Optional.of(exchange), periods, heap);
    }
}
