package io.quorate.tests.contract;

import io.quorate.topology.Consensus;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

class PaxosLogContractTest extends HostedLogContract {
    @TempDir
    static Path directory;

    private static RaftLogs logs;

    @BeforeAll
    static void bootstrap() {
        logs = new RaftLogs(directory, Consensus.of("paxos"));
    }

    @AfterAll
    static void close() {
        logs.close();
    }

    @Override
    RaftLogs logs() {
        return logs;
    }
}
