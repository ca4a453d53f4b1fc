package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.process.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class DevPortsTest {
    @Test
    void aPortThatIsTakenIsNamedBeforeAnythingStarts() throws IOException {
        int port = FreePorts.pick(1).get(0);
        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
            CommandRun run = CommandRun.of("dev", "--http-port", String.valueOf(taken.getLocalPort()));
            assertThat(run.status()).as(run.toString()).isEqualTo(ExitCode.REFUSED.status());
            assertThat(run.err()).contains("--http-port", port + " cannot be used");
        }
    }

    @Test
    void rangesThatOverlapOrEndTooHighAreRefused() {
        assertThat(CommandRun.of("dev", "--port", "7001", "--http-port", "7003").err())
                .contains("overlap");
        assertThat(CommandRun.of("dev", "--port", "65534").err()).contains("not within 1 and 65533");
    }
}
