package io.quorate.cli.command.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.ManualShell;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.manual.ManualPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the output that the guides to single features show with what their commands print on three local nodes. */
@Tag("integration")
class GuideOutputTest {
    @TempDir
    private static Path directory;

    private static ManualShell shell;

    @BeforeAll
    static void startTheClusterOfTheReadme() throws Exception {
        shell = new ManualShell(directory, "/tmp/q");
        String places = "archivePlaces: [" + Files.createDirectory(directory.resolve("archive")) + "]\\n";
        ReadmeTest.startThreeNodes(
                shell,
                ReadmeTest.GUIDE.blocks("## Start three nodes", "sh").stream()
                        .map(block -> block.replace("dataDirectory:", places + "dataDirectory:"))
                        .toList());
        shell.run("for i in 4 5; do printf 'node: n%s\\nlisten: 127.0.0.1:700%s\\ndataDirectory: n%s\\n' $i $i $i"
                + " > /tmp/q/n$i.yaml; done");
        shell.start("n4", "n5");
        shell.rename("/mnt", directory.toString());
        for (String file : List.of("backup.tar", "restored.tar", "cluster.yaml")) {
            shell.rename(file, directory.resolve(file).toString());
        }
    }

    @AfterAll
    static void stop() throws IOException {
        shell.close();
    }

    /** One test, because each guide leaves the cluster as the next one needs it. */
    @Test
    void theCommandsPrintWhatTheGuidesShow() throws Exception {
        follow("operations.md", "");
        follow("backup.md", "", "./quorate shards remove orders --yes");
        follow("gossip.md", "", "");
        sendHttpRequests();

        ManualPage topology = ManualPage.of("docs/topology.md");
        Files.writeString(
                directory.resolve("cluster.yaml"), topology.blocks("yaml").get(0));
        follow("topology.md", "./quorate shards remove users --yes", "");

        archive();
        Files.write(directory.resolve("backup.tar"), new byte[1_000_000]);
        follow("raid.md", "");
        shell.quorate("raid delete orders backup/monday --yes");

        follow("slots.md", """
                export A=127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003
                export B=127.0.0.1:7005
                ./quorate init --server $B
                """);
        shell.quorate("slots drop orders mirror --yes");
        follow("standby.md", "", "");
        follow("failover.md", "");
    }

    /** Runs each block of a guide that has an output, after the commands that prepare it. */
    private static void follow(String guide, String... preparations) throws IOException, InterruptedException {
        ManualPage page = ManualPage.of("docs/" + guide);
        List<String> blocks = blocksWithOutput(page, preparations.length);
        for (int i = 0; i < blocks.size(); i++) {
            shell.run(preparations[i]);
            shell.follow(page, blocks.get(i));
        }
    }

    private static List<String> blocksWithOutput(ManualPage page, int expected) throws IOException {
        List<String> blocks = new ArrayList<>();
        for (String block : page.blocks("sh")) {
            if (page.outputOf(block).isPresent()) {
                blocks.add(block);
            }
        }
        assertThat(blocks).as("blocks with an output in %s", page.file()).hasSize(expected);
        return blocks;
    }

    private static void sendHttpRequests() throws IOException, InterruptedException {
        ManualPage page = ManualPage.of("docs/http-api.md");
        String block = blocksWithOutput(page, 1).get(0);
        page.outputOf(block).orElseThrow().assertIsIn(shell.script(block.replace("curl ", "curl -s --retry 60 ")));
    }

    private static void archive() throws IOException, InterruptedException {
        ManualPage page = ManualPage.of("docs/archive.md");
        List<String> blocks = blocksWithOutput(page, 2);
        shell.follow(page, blocks.get(0));
        await("the first state is archived")
                .atMost(TwoClusters.PATIENCE)
                .untilAsserted(() -> shell.follow(page, blocks.get(1)));
        shell.quorate("archive stop orders --yes");
    }
}
