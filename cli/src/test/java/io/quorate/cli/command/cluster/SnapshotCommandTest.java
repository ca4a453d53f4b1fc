package io.quorate.cli.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.command.support.ExitCode;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotCommandTest {
    @Test
    void whatWasDoneOnSomeMembersOnlyIsNotUnavailable() {
        ObjectNode done = JsonNodeFactory.instance.objectNode().put("lsn", 5);
        ObjectNode failed = JsonNodeFactory.instance.objectNode().put("error", "refused");
        assertThat(SnapshotCommand.Take.code(List.of(done, done))).isEqualTo(ExitCode.OK);
        assertThat(SnapshotCommand.Take.code(List.of(done, failed))).isEqualTo(ExitCode.PARTLY);
        assertThat(SnapshotCommand.Take.code(List.of(failed))).isEqualTo(ExitCode.UNAVAILABLE);
    }
}
