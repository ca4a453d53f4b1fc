package io.quorate.tables.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FreeingCommandsTest {
    private static final Bytes KEY = new TupleWriter().string("ann").toBytes();

    @Test
    void aFullDiskTakesDeletionsDiscardsAndTrims() {
        assertThat(List.of(
                        new Correction("notes", KEY, Optional.of(KEY), Optional.empty()).encode(),
                        new Messages.Resolve(List.of(KEY), false).encode(),
                        new Messages.AdvanceLoss(new UUID(0, 1), Messages.LossStep.DISCARD).encode(),
                        new Messages.Forget(1, 1, List.of(), 1).encode()))
                .allMatch(FreeingCommands::include);
    }

    @Test
    void aFullDiskRefusesWhatStoresARowOrRunsAHandler() {
        assertThat(List.of(
                        new Correction("notes", KEY, Optional.empty(), Optional.of(KEY)).encode(),
                        new Messages.Resolve(List.of(KEY), true).encode(),
                        new Messages.Deliver(KEY, List.of(), Optional.empty(), Optional.empty()).encode(),
                        new TupleWriter().string("Deposit").toBytes()))
                .noneMatch(FreeingCommands::include);
    }
}
