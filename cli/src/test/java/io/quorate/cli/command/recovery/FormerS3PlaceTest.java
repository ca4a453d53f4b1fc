package io.quorate.cli.command.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormerS3PlaceTest {
    @TempDir
    private Path directory;

    private ArchiveStore store(String place) {
        return new DirectoryArchiveStore(directory.resolve(place.substring("s3://".length())));
    }

    @ParameterizedTest
    @CsvSource({
        // The prefix as typed, those that have data, whether it is read, the one to use, and whether that needs a note.
        "a%20b, a b, true, a b, true",
        "a%20b, a b, false, a%20b, true",
        "a%20b, a b;a%20b, true, a%20b, false",
        "a%20b, other, true, a%20b, false",
        "env#2, env, true, env#2, true",
        "env?2, env, false, env?2, true",
        "env#2, env;env#2, true, env#2, false"
    })
    void onlyADecodedPrefixIsReadInPlaceOfAnEmptyOne(
            String typed, String used, boolean reading, String chosen, boolean noted) throws IOException {
        for (String prefix : used.split(";")) {
            store("s3://b/" + prefix).putIfAbsent("manifest/1", Bytes.EMPTY);
        }
        List<String> notes = new ArrayList<>();
        FormerS3Place place = FormerS3Place.of("s3://b/" + typed).orElseThrow();
        assertThat(place.choose(reading, "manifest/", this::store, notes::add)).isEqualTo("s3://b/" + chosen);
        assertThat(notes).hasSize(noted ? 1 : 0).allMatch(note -> note.contains("'" + place.former() + "'"));
    }

    @Test
    void otherPlacesHaveNoFormerOne() {
        for (String place : List.of("s3://b/plain", "s3://b/a b", "s3://b/100%", "/mnt/a#b")) {
            assertThat(FormerS3Place.of(place)).isEmpty();
        }
    }
}
