package io.quorate.tables.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tables.wire.Counts.Mark;
import io.quorate.tables.wire.Counts.OriginMarks;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Messages.Applied;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Relabel;
import io.quorate.wal.log.Bytes;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The command is stored in logs, so every later build must read these bytes. */
class RelabelFormatTest {
    private static final String STORED =
            "fe024d65737361676573000252656c6162656c003000000000000000010000000000000002016b0005150a0515"
                    + "03000005151e05150500000505051514051504150100000000ff05300000000000000003000000000000000405"
                    + "05016b0005150900152800ff1503017200000000150700";

    @Test
    void theCommandKeepsItsBytes() {
        Bytes keys = Bytes.utf8("k");
        Position applied = new Position(20, new Id(4, 1));
        Mark mark = new Mark(keys, new Id(9, 0), 40, Optional.empty(), 3, Bytes.utf8("r"), Optional.empty());
        Relabel command = new Relabel(
                new UUID(1, 2),
                keys,
                new Position(10, new Id(3, 0)),
                new Position(30, new Id(5, 0)),
                new Applied(List.of(applied), Optional.empty(), new OriginMarks(new UUID(3, 4), List.of(mark)), 7));

        assertThat(HexFormat.of().formatHex(command.encode().toArray())).isEqualTo(STORED);
        assertThat(Messages.decode(command.encode())).contains(command);
    }
}
