package io.quorate.cli.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.statemachine.cluster.admin.EachReplica;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.AdminReplies.ReplicaResult;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SnapshotCommandTest {
    @Test
    void whatWasDoneOnSomeMembersOnlyIsNotUnavailable() {
        ReplicaResult<Logged> done = new ReplicaResult<>(Optional.of(new Logged(new Lsn(5))), Optional.empty());
        ReplicaResult<Logged> failed = new ReplicaResult<>(Optional.empty(), Optional.of("refused"));
        assertThat(EachReplica.json(Map.of("n1", done, "n2", failed)))
                .hasToString("{n1={\"lsn\":5}, n2={\"error\":\"refused\"}}");
        assertThat(SnapshotCommand.Take.code(List.of(done, done))).isEqualTo(ExitCode.OK);
        assertThat(SnapshotCommand.Take.code(List.of(done, failed))).isEqualTo(ExitCode.PARTLY);
        assertThat(SnapshotCommand.Take.code(List.of(failed))).isEqualTo(ExitCode.UNAVAILABLE);
    }
}
