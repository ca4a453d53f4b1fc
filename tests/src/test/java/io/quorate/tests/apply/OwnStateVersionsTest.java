package io.quorate.tests.apply;

import static io.quorate.tests.apply.CountingReplica.ENTRY;
import static io.quorate.tests.apply.CountingReplica.raise;
import static io.quorate.tests.apply.CountingReplica.storesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.store.own.OwnStateStore;
import io.quorate.statemachine.store.own.UnreadableSaveException;
import io.quorate.tests.cluster.CountingBuild;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.LogRecord;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An own state learns the version of each save and each raise, and a build never mistakes another's save for damage. */
class OwnStateVersionsTest {
    @TempDir
    Path directory;

    private final CountingBuild old = new CountingBuild(1, true, false);
    private final CountingBuild next = new CountingBuild(2, true, false);

    private CountingReplica upgraded() {
        return new CountingReplica(new CountingBuild(2, true, false), directory).apply(ENTRY, raise(2));
    }

    @Test
    void aRaiseArrivesBetweenTheEntriesOfItsBatch() {
        new CountingReplica(next, directory).apply(ENTRY, raise(2), ENTRY, raise(2), raise(1));
        assertThat(next.calls).containsExactly("version 1", "apply", "version 2", "apply");
    }

    @Test
    void theOldBuildOpensWhatTheNewOneSavedBeforeTheRaise() {
        Path save = new CountingReplica(next, directory).apply(ENTRY).save();
        assertThat(new CountingReplica(old, directory, Optional.of(save), false).read(""))
                .isEqualTo("1@1");
    }

    @Test
    void theVersionOfASaveOrACopyPrecedesItsReading() {
        new CountingReplica(next, directory, Optional.of(upgraded().save()), false);
        new CountingReplica(next, directory, Optional.empty(), true)
                .apply(upgraded().copy());
        assertThat(next.calls).containsExactly("version 2", "read format 2", "version 1", "version 2", "read format 2");
    }

    @Test
    void aSaveInTheMiddleOfACopyIsNotReadUnderTheVersionOfTheCopy() {
        LogRecord[] parts = upgraded().copy();
        for (int taken = 1; taken < parts.length; taken++) {
            Path save = new CountingReplica(next, directory, Optional.empty(), true)
                    .apply(Arrays.copyOf(parts, taken))
                    .save();
            assertThat(new CountingReplica(next, directory, Optional.of(save), true)
                            .apply(parts)
                            .read(""))
                    .isEqualTo("1@2");
        }
        assertThat(next.calls).doesNotContain("read format 1");
    }

    @Test
    void noCodeOfTheOldBuildSeesANewerSaveOrCopy() {
        Path save = upgraded().save();
        assertThatThrownBy(() -> storesOf(old).checkOpens(directory.resolve("trial"), save))
                .isInstanceOf(UnreadableSaveException.class)
                .hasMessageContaining("of apply version 2, but this replica supports apply versions 1");
        assertThat(old.calls).isEmpty();
        CountingReplica standby = new CountingReplica(old, directory, Optional.empty(), true);
        assertThatThrownBy(() -> standby.apply(upgraded().copy())).hasMessageContaining("of apply version 2");
        assertThatThrownBy(standby::save).hasMessageContaining("of apply version 2");
        assertThat(old.calls).containsExactly("version 1");
    }

    @Test
    void besideTheRunningStateOnlyTheVersionOfALargeSaveIsChecked() throws Exception {
        Path save = upgraded().save();
        try (RandomAccessFile file = new RandomAccessFile(save.resolve("file.0").toFile(), "rw")) {
            file.setLength(65 << 20);
        }
        assertThatThrownBy(() -> storesOf(old).checkOpens(directory.resolve("trial"), save))
                .isInstanceOf(UnreadableSaveException.class);
        storesOf(next).checkOpens(directory.resolve("trial"), save);
        assertThat(next.calls).isEmpty();
    }

    @Test
    void aLargeSaveIsTriedOnlyAfterTheRunningStateHasMadeRoom() {
        CountingBuild writer = new CountingBuild(2, false, false);
        writer.paddingBytes = 65 << 20;
        Path save = new CountingReplica(writer, directory).apply(ENTRY).save();
        CountingReplica running = new CountingReplica(old, directory);

        assertThatThrownBy(() -> storesOf(old).checkOpens(directory.resolve("trial"), save, running.store::release))
                .isInstanceOf(UnreadableSaveException.class);

        assertThatThrownBy(() -> running.read("")).hasMessageContaining("to make room");
        assertThatThrownBy(running::save).hasMessageContaining("to make room");
        running.store.close();
        assertThat(old.calls).containsExactly("version 1", "close", "version 1", "read format 2", "close");
    }

    @Test
    void aSaveThatOnlyAnotherBuildCanReadIsNoDamage() throws IOException {
        Path save = new CountingReplica(new CountingBuild(2, false, false), directory)
                .apply(ENTRY)
                .save();
        assertThatThrownBy(() -> new CountingReplica(old, directory, Optional.of(save), false))
                .hasMessageContaining("unknown format 2")
                .matches(failure -> !DiskErrors.isDamage(failure));
        try (OwnStateStore halted =
                (OwnStateStore) storesOf(old).open(directory.resolve("live"), Optional.of(save), true)) {
            assertThat(halted.unopened().orElseThrow()).hasMessageContaining("unknown format 2");
            assertThatThrownBy(() -> halted.checkpoint(directory.resolve("later")))
                    .hasMessageContaining("unknown format 2");
        }
        Files.write(save.resolve("file.0"), new byte[12]);
        assertThatThrownBy(() -> storesOf(old).open(directory.resolve("live"), Optional.of(save), true))
                .matches(DiskErrors::isDamage);
    }
}
