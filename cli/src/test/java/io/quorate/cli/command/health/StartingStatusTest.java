package io.quorate.cli.command.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.tls.TestCertificates;
import io.quorate.statemachine.client.net.StartingPort;
import io.quorate.wal.engine.ThreadOwner;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class StartingStatusTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void statusShowsAStartingNodeWithAndWithoutTls(boolean tls, @TempDir Path directory) throws Exception {
        int port = FreePorts.pick(1).get(0);
        List<String> args = new ArrayList<>(List.of("status", "--server", "127.0.0.1:" + port));
        if (tls) {
            args.add("--tls-ca=" + TestCertificates.make(directory, "own", "EC").trusted());
        }
        StartingPort starting = new StartingPort(new InetSocketAddress("127.0.0.1", port), new ThreadOwner(), "start");
        try (starting) {
            CommandRun status = CommandRun.of(args.toArray(String[]::new));

            assertThat(status.status()).as(status.toString()).isEqualTo(ExitCode.UNAVAILABLE.status());
            assertThat(status.out()).contains("node_starting", "is starting").doesNotContain("node_down", "--tls-ca");
        }
    }
}
