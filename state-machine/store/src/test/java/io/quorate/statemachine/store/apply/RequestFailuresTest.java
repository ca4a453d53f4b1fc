package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.statemachine.store.StateStoreException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestFailuresTest {
    private final RequestFailures failures = new RequestFailures(new ShardId("s"));

    private Throwable resultOf(Throwable thrown) {
        return catchThrowable(() -> failures.inQuery(() -> {
            if (thrown instanceof Error error) {
                throw error;
            }
            throw (Exception) thrown;
        }));
    }

    @Test
    void whateverTheApplicationThrowsIsTheResultWithItsClassAndMessage() {
        for (Throwable thrown : List.of(
                new IllegalStateException("a bug"),
                new IOException("checked"),
                new StackOverflowError(),
                new IllegalArgumentException(),
                new ReadUnavailableException(RejectReason.NOT_LEADER, "of another shard"),
                new ReadUnavailableException(RejectReason.DEADLINE, "of another shard"))) {
            assertThat(resultOf(thrown))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("the application's query failed: " + thrown);
        }
    }

    private static final class UnprintableException extends RuntimeException {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void anExceptionWhoseMessageFailsIsStillTheResult() {
        for (Throwable thrown :
                List.of(new IOException("lookup", new UnprintableException()), new UnprintableException())) {
            String name = thrown.getClass().getName();
            assertThat(resultOf(thrown))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(name);
            assertThat(failures.ofCheck(thrown).message()).contains(name);
        }
    }

    @Test
    void aRefusalKeepsItsMessageAndItsReason() {
        assertThat(resultOf(new IllegalArgumentException("malformed"))).hasMessage("malformed");
        Throwable foreign = new ReadUnavailableException(RejectReason.WRONG_SHARD, "elsewhere");
        assertThat(resultOf(foreign)).isSameAs(foreign);
    }

    @Test
    void aFailureOfTheStoreIsNotTheApplicationsEvenIfItIsWrapped() {
        Throwable ofStore = new StateStoreException("damaged");
        assertThat(resultOf(ofStore)).isSameAs(ofStore);
        assertThat(resultOf(new IllegalArgumentException("lookup", new IOException(ofStore))))
                .isSameAs(ofStore);
    }

    @Test
    void aLongMessageIsCutBetweenTwoCharacters() {
        String face = Character.toString(0x1f600);
        assertThat(resultOf(new IllegalArgumentException(face.repeat(5000)))).hasMessage(face.repeat(1000) + "...");
        assertThat(RequestFailures.rejection(new IllegalStateException("x".repeat(5000)))
                        .message())
                .hasSize(1003);
    }
}
