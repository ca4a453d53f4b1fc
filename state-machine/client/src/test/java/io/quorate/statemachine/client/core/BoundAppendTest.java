package io.quorate.statemachine.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A shard that is created again may have an application that misreads a command which was made for the former one. */
class BoundAppendTest {
    private static final UUID FORMER = new UUID(1, 1);
    private static final UUID PRESENT = new UUID(2, 2);

    private static Append append(AppendConditions conditions) {
        return new Append(EntryKind.USER, Bytes.utf8("a"), Optional.empty(), conditions, 1);
    }

    @Test
    void onlyAnAppendThatIsBoundToAnotherGroupStaysBehind() {
        WriterBacklog backlog = new WriterBacklog(
                new WriterSettings(60_000, 100, 1, 1, 1, 1, false), new WriteOrder(false), Append::finish);
        Append outdated = append(AppendConditions.NONE.onlyIn(FORMER).with(new IdempotencyKey("key")));
        List<Append> others = List.of(append(AppendConditions.NONE), append(AppendConditions.NONE.onlyIn(PRESENT)));
        backlog.livesIn(FORMER);
        backlog.add(outdated);
        others.forEach(backlog::add);

        backlog.livesIn(PRESENT);
        backlog.opened(PRESENT, new Lsn(1));

        assertThat(backlog.take("leader", 100, 1 << 20, 0)).isEqualTo(others);
        assertThat(outdated.outcome()).isInstanceOf(AppendOutcome.Rejected.class);
    }
}
