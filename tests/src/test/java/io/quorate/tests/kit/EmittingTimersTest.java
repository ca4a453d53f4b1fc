package io.quorate.tests.kit;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.tables.Outbox;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A timer that emits changes the count of its outbox, of which each half of a split has its own. */
class EmittingTimersTest {
    public static final class Reminders extends TableApplication {
        record Reminder(String name) {}

        record Key(String name) {}

        sealed interface Call<R> extends Request<R> {}

        record Plan(String name, int seconds) implements Call<Boolean> {}

        record Ring(String name) implements Call<Boolean> {}

        static final Table<Key, Reminder> REMINDERS = Table.of("reminders", Key.class, Reminder.class);
        static final Outbox<Reminder> DUE = Outbox.of("due", Reminder.class);
        static final Schema SCHEMA = Schema.builder("reminders", Call.class)
                .table(REMINDERS)
                .outbox(DUE)
                .command(Plan.class, Reminders::plan)
                .timer(Ring.class, Reminders::ring)
                .build();

        public Reminders() {
            super(SCHEMA);
        }

        private static boolean plan(Plan plan, Writes state) {
            state.put(REMINDERS, new Reminder(plan.name()));
            state.schedule(REMINDERS, new Key(plan.name()), Duration.ofSeconds(plan.seconds()), new Ring(plan.name()));
            return true;
        }

        private static boolean ring(Ring ring, Writes state) {
            state.emit(DUE, new Reminder(ring.name()));
            return state.delete(REMINDERS, new Key(ring.name()));
        }
    }

    /** Only one name rings early, so one half has events and a count, and the other has only timers. */
    @Test
    void aTimerThatEmitsIsNoLoneSweeper() {
        ApplicationCheck check = ApplicationCheck.of(Reminders::new, random -> {
                    int name = random.nextInt(9);
                    return Reminders.SCHEMA.encode(new Reminders.Plan("name" + name, name == 0 ? 0 : 8_000_000));
                })
                .seed(1)
                .histories(10, 50);

        assertThatCode(check::check).doesNotThrowAnyException();
    }
}
