package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class WatchedViewTest {
    private final StateStoreException damage = new StateStoreException("a bad block");
    private final StateView damaged = new StateView() {
        @Override
        public Optional<Bytes> get(Bytes key) {
            throw damage;
        }

        @Override
        public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
            throw damage;
        }
    };

    @Test
    void aFailureOfTheStoreComesOutWhateverTheApplicationThrowsForIt() {
        List<Consumer<StateView>> reads = List.of(
                view -> view.get(Bytes.EMPTY),
                view -> view.scanPrefix(Bytes.EMPTY, (key, value) -> true),
                view -> view.scanPrefixReverse(Bytes.EMPTY, (key, value) -> true));
        for (Consumer<StateView> read : reads) {
            assertThatThrownBy(() -> WatchedView.query(damaged, view -> {
                        try {
                            read.accept(view);
                            return Bytes.EMPTY;
                        } catch (RuntimeException e) {
                            throw new IllegalStateException("the lookup failed");
                        }
                    }))
                    .isSameAs(damage);
        }
    }
}
