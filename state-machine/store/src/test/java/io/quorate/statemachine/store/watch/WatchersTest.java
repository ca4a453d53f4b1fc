package io.quorate.statemachine.store.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class WatchersTest {
    private static final StateView ROWS = new StateView() {
        @Override
        public Optional<Bytes> get(Bytes key) {
            return Optional.empty();
        }

        @Override
        public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
            new TreeSet<>(List.of(key("b"), key("d"), key("f")))
                    .tailSet(from).stream()
                            .takeWhile(key -> to.isEmpty() || key.compareTo(to.get()) < 0)
                            .allMatch(key -> visitor.visit(key, key));
        }
    };

    private final Watchers watchers = new Watchers();
    private final List<String> woken = new ArrayList<>();

    private static Bytes key(String text) {
        return Bytes.utf8(text);
    }

    private static ReadSet read(Consumer<StateView> query) {
        ReadSet read = new ReadSet();
        query.accept(read.recording(ROWS));
        return read;
    }

    private Watchers.Waiter reading(String name) {
        Watchers.Waiter waiter = watchers.enter(() -> woken.add(name));
        waiter.beginRead();
        return waiter;
    }

    private void write(String key) {
        watchers.written(Optional.of(Set.of(key(key))));
    }

    @Test
    void aWriteWakesExactlyTheQueriesThatHaveReadItsKey() {
        Random random = new Random(7);
        Map<String, Predicate<Bytes>> waiting = new HashMap<>();
        for (int step = 0; step < 5000; step++) {
            Bytes from = randomKey(random);
            int kind = random.nextInt(3);
            Optional<Bytes> to = kind == 1
                    ? StateView.endOfPrefix(from)
                    : Optional.of(randomKey(random)).filter(end -> end.compareTo(from) > 0);
            reading("q" + step)
                    .await(read(
                            kind == 0 ? view -> view.get(from) : view -> view.scan(from, to, (key, value) -> true)));
            waiting.put(
                    "q" + step,
                    key -> kind == 0
                            ? key.equals(from)
                            : key.compareTo(from) >= 0 && (to.isEmpty() || key.compareTo(to.get()) < 0));
            if (step % 10 == 0) {
                Bytes key = randomKey(random);
                List<String> expected = waiting.keySet().stream()
                        .filter(name -> waiting.get(name).test(key))
                        .toList();
                watchers.written(Optional.of(Set.of(key)));
                assertThat(woken).as("key %s", key).containsExactlyInAnyOrderElementsOf(expected);
                woken.forEach(waiting::remove);
                woken.clear();
            }
        }
    }

    private static Bytes randomKey(Random random) {
        byte[] key = new byte[random.nextInt(5)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (random.nextInt(4) - 1);
        }
        return Bytes.wrap(key);
    }

    @Test
    void aWriteDuringTheQueryIsNotMissedAndOtherWritesWakeNothing() {
        Watchers.Waiter hit = reading("hit");
        Watchers.Waiter missed = reading("missed");
        write("a");
        hit.await(read(view -> view.get(key("a"))));
        missed.await(read(view -> view.get(key("b"))));

        assertThat(woken).containsExactly("hit");
    }

    @Test
    void aScanThatStoppedDependsOnlyOnTheKeysUpToItsLast() {
        reading("up").await(read(view -> view.scan(key("a"), Optional.empty(), (key, value) -> false)));
        reading("down").await(read(view -> view.scanReverse(key("a"), Optional.empty(), (key, value) -> false)));
        write("c");
        write("e");
        assertThat(woken).isEmpty();

        write("b");
        write("f");
        assertThat(woken).containsExactly("up", "down");
    }

    @Test
    void aLargeReadSetIsBoundedAndStillCoversItsKeys() {
        ReadSet many = read(view -> {
            for (int i = 0; i < 10_000; i++) {
                view.get(key("k" + i));
            }
        });
        reading("many").await(many);
        write("z");
        assertThat(woken).isEmpty();
        write("k3");

        assertThat(woken).containsExactly("many");
        assertThat(many.heapBytes()).isLessThan(256 << 10);
    }

    @Test
    void whereKeysAreUnknownAnyBatchWakesButNeverAWaiterThatHasLeft() {
        reading("own state").await(new ReadSet());
        reading("row").await(read(view -> view.get(key("a"))));
        Watchers.Waiter left = reading("left");
        left.await(read(view -> view.get(key("a"))));
        left.leave();

        watchers.written(Optional.of(Set.of()));
        assertThat(woken).containsExactly("own state");
        watchers.written(Optional.empty());
        assertThat(woken).containsExactly("own state", "row");
    }
}
