package io.quorate.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class PageJsonTest {
    @Test
    void aProgramsOwnMapperWritesOnlyTheRowsAndTheCursor() {
        Page<String> page = new Page<>(List.of("tea"), Optional.of("abc"), Bytes.utf8("order"));
        assertThat(JsonMapper.builder().build().writeValueAsString(page))
                .isEqualTo("{\"rows\":[\"tea\"],\"next\":\"abc\"}");
    }
}
