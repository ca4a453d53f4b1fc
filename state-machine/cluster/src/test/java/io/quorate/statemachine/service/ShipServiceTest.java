package io.quorate.statemachine.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardDirectory;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.ShipRequest;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShipServiceTest {
    private final ShipService service = new ShipService(
            new ShardDirectory() {
                @Override
                public Optional<ManagedShard> find(ShardId shard) {
                    return Optional.empty();
                }

                @Override
                public Collection<ManagedShard> all() {
                    return List.of();
                }
            },
            StreamLimits.DEFAULT,
            request -> Optional.empty(),
            shard -> List.of(),
            Optional.empty(),
            (standby, record) -> Optional.empty());

    private Optional<RejectReason> refusal(EntryKind kind, int lengthAt, int declaredBytes) {
        Bytes payload = Bytes.wrap(
                ByteBuffer.allocate(64).putInt(lengthAt, declaredBytes).array());
        return service.take(new ShipRequest(new ShardId("s"), 0, Lsn.ZERO, LogRecord.sessionless(kind, payload)))
                .join()
                .refusal();
    }

    @ParameterizedTest
    @CsvSource({"SHIPPED,8", "STATE,36"})
    void aBatchThatWouldDecompressToMoreThanTheLimitReachesNoShard(EntryKind kind, int lengthAt) {
        assertThat(refusal(kind, lengthAt, 8 << 20)).contains(RejectReason.UNKNOWN_SHARD);
        assertThat(refusal(kind, lengthAt, (8 << 20) + 1)).contains(RejectReason.TOO_LARGE);
        assertThat(refusal(kind, lengthAt, 8 << 20))
                .as("the memory was given back")
                .contains(RejectReason.UNKNOWN_SHARD);
    }
}
