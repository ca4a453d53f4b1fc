package io.quorate.wal.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AllowedPlacesTest {
    @Test
    void aPlaceInS3MustBeBelowAWholePrefixOfTheSameBucket() throws IOException {
        List<String> allowed = List.of("s3://bucket/backups/", "s3://whole");
        for (String place : List.of("s3://bucket/backups", "s3://bucket/backups/a/b", "s3://whole", "s3://whole/a")) {
            assertThat(AllowedPlaces.allow(allowed, place)).as(place).isTrue();
        }
        for (String place : List.of("s3://bucket", "s3://bucket/backups-2", "s3://whole.other/a", "/bucket/backups")) {
            assertThat(AllowedPlaces.allow(allowed, place)).as(place).isFalse();
        }
        for (String place : List.of(
                "s3://bucket/backups/../x",
                "s3://bucket/backups/%2e%2e/x",
                "s3://whole@other/a",
                "s3://whole:9000/a",
                "s3://",
                "backups")) {
            assertThatIllegalArgumentException().as(place).isThrownBy(() -> AllowedPlaces.allow(allowed, place));
        }
    }

    @Test
    void aDirectoryCannotLeaveItsRootByDotsOrLinks(@TempDir Path directory) throws IOException {
        Path root = Files.createDirectory(directory.resolve("backups"));
        Files.createSymbolicLink(root.resolve("link"), directory);
        List<String> allowed = List.of(root.toString());

        assertThat(AllowedPlaces.allow(allowed, root.toString())).isTrue();
        assertThat(AllowedPlaces.allow(allowed, root + "/new/one")).isTrue();
        assertThat(AllowedPlaces.allow(allowed, root + "-2")).isFalse();
        assertThat(AllowedPlaces.allow(allowed, root + "/link/new")).isFalse();
        assertThat(AllowedPlaces.allow(List.of(), root.toString())).isFalse();
        assertThatIllegalArgumentException().isThrownBy(() -> AllowedPlaces.allow(allowed, root + "/../data"));
    }
}
