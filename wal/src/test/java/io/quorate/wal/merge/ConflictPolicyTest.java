package io.quorate.wal.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConflictPolicyTest {
    @Test
    void theDefaultIsLastWriterWins() {
        assertThat(ConflictPolicy.of(Map.of()))
                .isEqualTo(new ConflictPolicy(ConflictPolicy.Rule.LAST_WRITER_WINS, Optional.empty(), 100, 60_000));
    }

    @Test
    void optionsChooseTheFunctionAndTheLimits() {
        assertThat(ConflictPolicy.of(Map.of("conflicts", "merge:carts", "max-siblings", "2", "max-drift-ms", "500")))
                .isEqualTo(new ConflictPolicy(ConflictPolicy.Rule.MERGE, Optional.of("carts"), 2, 500));
    }

    @Test
    void aBadOptionIsRefusedByName() {
        assertRefused("coding", "2", "no option 'coding'");
        assertRefused("conflicts", "merge", "lww, siblings or merge:NAME");
        assertRefused("conflicts", "merge:", "merge function ''");
        assertRefused("max-siblings", "4294967300", "max-siblings is 4294967300; it must be 2 to 10000");
        assertRefused("max-drift-ms", "1s", "whole number");
        assertRefused("max-drift-ms", "0", "max-drift-ms is 0");
    }

    private static void assertRefused(String option, String value, String message) {
        assertThatThrownBy(() -> ConflictPolicy.of(Map.of(option, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
