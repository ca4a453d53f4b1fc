package io.quorate.statemachine.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script that names the commit in each kind of source tree. */
class BuildInfoTest {
    private static final String SCRIPT = "state-machine/cluster/src/build/build-info.sh";

    @TempDir
    private Path directory;

    @BeforeEach
    void copySources() throws IOException {
        Path script = directory.resolve("tree").resolve(SCRIPT);
        Files.createDirectories(script.getParent());
        // In a source archive, git has already put a commit into the script.
        Files.writeString(
                script,
                Files.readString(Path.of("../..", SCRIPT))
                        .replaceFirst("archived='\\p{XDigit}+'", "archived='\\$Format:%H\\$'"));
        Files.copy(Path.of("../../.gitattributes"), directory.resolve("tree/.gitattributes"));
    }

    @Test
    void aCheckoutAndAWorktreeNameTheirCommitAndSayIfFilesWereChanged() throws Exception {
        String head = commit();
        shell("git -C tree worktree add -q --detach ../worktree; echo >tree/untracked");
        assertThat(info("tree", "")).isEqualTo("release=1.2-dev\ncommit=" + head + "\n");
        assertThat(info("worktree", "")).endsWith("commit=" + head + "\n");

        shell("echo >>worktree/.gitattributes");
        assertThat(info("worktree", "")).endsWith("commit=" + head + "-dirty\n");
    }

    @Test
    void aGitArchiveNamesTheSameCommitAsItsCheckout() throws Exception {
        commit();
        shell("mkdir archive; git -C tree archive HEAD | tar -x -C archive");
        assertThat(info("archive", "")).isEqualTo(info("tree", ""));
    }

    @Test
    void sourcesInsideAnotherRepositoryDoNotTakeItsCommit() throws Exception {
        commit();
        shell("mkdir tree/copy; cp -R tree/state-machine tree/copy");
        assertThat(info("tree/copy", "")).endsWith("commit=unknown\n");
    }

    @Test
    void sourcesWithoutHistoryHaveAnUnknownCommitUnlessTheBuilderNamesOne() throws Exception {
        assertThat(info("tree", "")).endsWith("commit=unknown\n");
        assertThat(info("tree", "0123abcd")).endsWith("commit=0123abcd\n");
        assertThat(shell("QUORATE_COMMIT='a b' sh tree/" + SCRIPT + " tree 1.2 out/info || echo refused"))
                .contains("'a b' cannot name a release or a commit", "refused");
    }

    @Test
    void anUnchangedFileIsNotWrittenAgain() throws Exception {
        info("tree", "");
        Path file = Files.setLastModifiedTime(directory.resolve("out/info"), FileTime.fromMillis(0));
        info("tree", "");
        assertThat(Files.getLastModifiedTime(file).toMillis()).isZero();
    }

    @Test
    void theShortFormCutsOnlyAFullHash() {
        assertThat(new BuildInfo("1.2", "0123456789".repeat(4) + "-dirty").shortCommit())
                .isEqualTo("01234567-dirty");
        assertThat(new BuildInfo("1.2", "unknown").shortCommit()).isEqualTo("unknown");
    }

    private String commit() throws IOException, InterruptedException {
        assumeTrue(!shell("command -v git || true").isEmpty(), "git is not installed");
        return shell(
                "cd tree; git init -q -b main; git add --all; git -c user.name=test -c user.email=test@localhost commit -q -m test; git rev-parse HEAD");
    }

    private String info(String root, String commit) throws IOException, InterruptedException {
        shell("QUORATE_COMMIT=%2$s sh %1$s/%3$s %1$s 1.2-dev out/info".formatted(root, commit, SCRIPT));
        return Files.readString(directory.resolve("out/info"));
    }

    private String shell(String commands) throws IOException, InterruptedException {
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", commands)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        // A git hook that runs the tests would otherwise point these commands at its own repository.
        shell.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        shell.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        Process process = shell.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", commands, output).isZero();
        return output.strip();
    }
}
