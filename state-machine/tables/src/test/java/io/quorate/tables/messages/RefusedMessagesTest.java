package io.quorate.tables.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.tables.wire.Messages.Refused;
import io.quorate.tables.wire.RefusalText;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RefusedMessagesTest {
    private static final HexFormat HEX = HexFormat.of();

    private static final class Empty implements StateView {
        @Override
        public Optional<Bytes> get(Bytes key) {
            return Optional.empty();
        }

        @Override
        public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {}
    }

    @Test
    void belowLevel13TheWordsStayInTheMessagesRow() {
        BatchTransaction state = new BatchTransaction(new Empty(), new StateBatch(), Keyspace.USER);
        state.useFeatureLevel(() -> VersionSupport.OUTCOMES);
        Bytes request = Bytes.wrap(HEX.parseHex("0241727269766500026100027a6f6500027370616d00"));

        RefusedMessages.keep(
                state, request, 8, 0x1941f297c00L, new RefusalText("no spam, please", Optional.of("spam")));

        List<String> rows = new ArrayList<>();
        state.scan(
                Bytes.EMPTY,
                Optional.empty(),
                (key, row) -> rows.add(HEX.formatHex(key.toArray()) + " " + HEX.formatHex(row.toArray())));
        assertThat(rows)
                .containsExactly("15020272656675736564206d65737361676573000261001508"
                        + " 1a01941f297c00010241727269766500ff026100ff027a6f6500ff027370616d00ff00"
                        + "026e6f207370616d2c20706c6561736500027370616d00");
        assertThat(RefusedMessages.page(state, Optional.empty()).rows())
                .extracting(row -> Refused.CODEC.decode(row.row()).reason())
                .containsExactly("no spam, please");
    }
}
