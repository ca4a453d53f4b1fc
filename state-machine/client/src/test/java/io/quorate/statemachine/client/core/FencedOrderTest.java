package io.quorate.statemachine.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard rejects a fenced append by itself, and applies what follows it in the same message. */
class FencedOrderTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAnOrderedWriterWaitsForTheAnswerToAFencedAppend(boolean ordered) {
        UUID group = new UUID(1, 2);
        WriterBacklog backlog = new WriterBacklog(
                new WriterSettings(60_000, 100, 1, 1, 1, 1, ordered), new WriteOrder(ordered), Append::finish);
        backlog.livesIn(group);
        backlog.opened(group, new Lsn(1));
        List<Append> appends = List.of(
                append(Optional.empty()), append(Optional.of(new FencingToken(group, 1, 1))), append(Optional.empty()));
        appends.forEach(backlog::add);
        assertThat(backlog.take("leader", 100, 1 << 20, 0)).isEqualTo(ordered ? appends.subList(0, 2) : appends);
        assertThat(backlog.canSend("leader")).isFalse();
    }

    private static Append append(Optional<FencingToken> fence) {
        return new Append(
                EntryKind.USER,
                Bytes.utf8("a"),
                Optional.empty(),
                fence.map(AppendConditions.NONE::with).orElse(AppendConditions.NONE),
                1);
    }
}
