package io.quorate.tests.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class RejectedCommandsTest {
    private record Picky(Set<String> applied) implements Application {
        @Override
        public String name() {
            return "picky";
        }

        @Override
        public void validate(Bytes command, int applyVersion) {
            if (command.utf8().equals("bad")) {
                throw new IllegalArgumentException("bad");
            }
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            applied.add(entry.payload().utf8());
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return query;
        }
    }

    @Test
    void theCheckAppliesNoCommandThatALeaderWouldReject() {
        Set<String> applied = ConcurrentHashMap.newKeySet();

        ApplicationCheck.of(() -> new Picky(applied), random -> Bytes.utf8(random.nextBoolean() ? "good" : "bad"))
                .seed(1)
                .histories(5, 20)
                .otherJvms(0)
                .check();

        assertThat(applied).containsExactly("good");
    }
}
