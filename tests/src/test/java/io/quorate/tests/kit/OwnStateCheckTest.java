package io.quorate.tests.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The kit passes a correct own state, and names each planted fault. */
class OwnStateCheckTest {
    private static final CommandGenerator DIGITS = random -> Bytes.utf8(String.valueOf(random.nextInt(5)));

    private record Sum(String fault) implements StatefulApplication {
        Sum() {
            this("none");
        }

        @Override
        public String name() {
            return "sum";
        }

        @Override
        public OwnState open(ShardId shard, Path directory) throws Exception {
            return new Total(fault);
        }
    }

    private static final class Total implements MemoryState {
        private final String fault;
        private long total;

        Total(String fault) {
            this.fault = fault;
        }

        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) {
            int digit = Integer.parseInt(entry.payload().utf8());
            if (digit != 4 || fault.equals("checks too late")) {
                total += fault.equals("reads the clock") ? System.nanoTime() : digit;
            }
            return digit == 4 ? ApplyResult.refusal("too large") : ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(String.valueOf(total));
        }

        @Override
        public Optional<Bytes> digest() {
            return fault.endsWith("no digest") ? Optional.empty() : Optional.of(query(Bytes.EMPTY));
        }

        @Override
        public Optional<View> view() {
            Total seen = fault.equals("views the running state") ? this : new Total(fault);
            seen.total = total;
            return Optional.of(new View() {
                @Override
                public Bytes query(Bytes query) {
                    return seen.query(query);
                }

                @Override
                public Optional<Bytes> digest() {
                    return seen.digest();
                }
            });
        }

        @Override
        public Saver save(Path directory) throws Exception {
            if (fault.startsWith("saves nothing")) {
                return Saver.DONE;
            }
            return fault.equals("saves too late") ? () -> saveStream(directory) : MemoryState.super.save(directory);
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeLong(total);
        }

        @Override
        public void readFrom(DataInputStream in) throws IOException {
            total = in.readLong();
        }
    }

    private static ApplicationCheck check(String fault) {
        return ApplicationCheck.of(() -> new Sum(fault), DIGITS)
                .seed(1)
                .histories(6, 30)
                .otherJvms(0);
    }

    @Test
    void aCorrectStatePassesInTwoJvms() {
        assertThat(check("none").otherJvms(1).check().histories()).isEqualTo(6);
    }

    @ParameterizedTest
    @CsvSource({
        "checks too late, REFUSAL_CHANGED_STATE",
        "reads the clock, NOT_DETERMINISTIC",
        "saves nothing, SAVE_DIFFERS",
        "saves nothing and has no digest, SAVE_DIFFERS",
        "saves too late, SAVE_DIFFERS",
        "views the running state, VIEW_DIFFERS"
    })
    void aFaultIsNamed(String fault, Finding finding) {
        assertThatThrownBy(check(fault).queries(DIGITS)::check)
                .isInstanceOfSatisfying(
                        CheckFailedError.class, e -> assertThat(e.finding()).isEqualTo(finding));
    }

    @Test
    void aStateThatCannotBeSeenDoesNotPass() {
        assertThatThrownBy(check("no digest")::check).hasMessageContaining("implement OwnState.digest");
    }
}
