package io.quorate.statemachine.node.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The node knows no address, so the metadata is never reached. */
class LossReportsTest {
    private static final PossibleLoss LOSS =
            new PossibleLoss("s-1", new ShardId("s"), Optional.empty(), Optional.empty(), "promoted", 5);
    private static final String STORED =
            "{\"version\":1,\"losses\":[{\"id\":\"s-1\",\"shard\":\"s\",\"message\":\"promoted\",\"timeMillis\":5}]}";

    @TempDir
    private Path directory;

    private static LossReports start(Path dataDirectory) throws IOException {
        LossReports reports = new LossReports(
                dataDirectory, new AdminConnector(Optional.empty(), new ThreadOwner()), Optional::empty, List::of);
        reports.load();
        return reports;
    }

    @Test
    void aLossThatTheMetadataHasNotTakenSurvivesARestartUntilItIsWithdrawn() throws IOException {
        start(directory).record(LOSS);
        assertThat(directory.resolve("LOSSES")).hasContent(STORED);

        LossReports restarted = start(directory);
        assertThat(restarted.unsent()).containsExactly(LOSS);

        restarted.withdraw(LOSS.id());
        restarted.poll();
        assertThat(start(directory).unsent()).isEmpty();
    }

    @Test
    void aLossThatCanBeStoredNowhereStopsTheStepThatWouldCauseIt() throws IOException {
        LossReports reports = start(directory.resolve("absent"));

        assertThatThrownBy(() -> reports.record(LOSS))
                .isInstanceOf(AdminException.class)
                .hasMessageContaining("neither");
    }

    @Test
    void aDamagedOrNewerFileIsRefusedByName() throws IOException {
        for (String content : List.of(STORED.substring(1), STORED.replace(":1,", ":2,"), "")) {
            Files.writeString(directory.resolve("LOSSES"), content);

            assertThatThrownBy(() -> start(directory))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("LOSSES");
        }
    }
}
