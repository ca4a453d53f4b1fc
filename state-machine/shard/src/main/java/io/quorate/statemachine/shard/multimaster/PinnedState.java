package io.quorate.statemachine.shard.multimaster;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.apply.StatePins;
import io.quorate.statemachine.store.own.OwnSnapshot;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.ShippedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A multi-master replica's keys and version vector at one moment. A slow reader holds no lock, and fails if the store is replaced. */
record PinnedState(StatePins.Pin pin) implements StateSnapshot {
    @Override
    public Position position() {
        return pin.position().orElseThrow();
    }

    @Override
    public StateView view(Keyspace keyspace) {
        return new OwnSnapshot.Sequential(visitor -> {
            if (keyspace == Keyspace.USER) {
                visitKeys(visitor);
            } else {
                pin.get(keyspace, CheckpointedStore.POSITION)
                        .ifPresent(vector -> visitor.visit(CheckpointedStore.POSITION, vector));
            }
        });
    }

    private void visitKeys(StateView.Visitor visitor) {
        List<ShippedState.Row> slice = new ArrayList<>();
        boolean[] wanted = {true};
        pin.scan(
                Bytes.EMPTY,
                Optional.empty(),
                (key, value) -> wanted[0] && slice.add(new ShippedState.Row(key, value)),
                bytes -> {
                    slice.forEach(row -> wanted[0] = wanted[0] && visitor.visit(row.key(), row.value()));
                    slice.clear();
                });
    }

    @Override
    public void close() {
        pin.close();
    }
}
