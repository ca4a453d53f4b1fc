package io.quorate.bench.comparison.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactionCyclesTest {
    @TempDir
    private Path first;

    @TempDir
    private Path second;

    private CompactionCycles cycles;

    @BeforeEach
    void fillAStateOfThreeTables() throws IOException {
        for (String table : List.of("a", "b", "c")) {
            write(table, 100, first, second);
        }
        cycles = new CompactionCycles(List.of(first, second), 300);
    }

    @Test
    void aCycleEndsOnceWhenOldTablesAreRewrittenAndCompactionsRest() throws IOException {
        write("flushed", 50, first, second);
        assertThat(polls(3)).containsOnly(false);

        delete("a", first, second);
        delete("flushed", first, second);
        write("merged", 110, first, second);

        assertThat(polls(3)).containsExactly(false, false, true);
        assertThat(cycles.progress()).isEqualTo(new CompactionCycles.Progress(1, true, 150, 310));
        assertThat(polls(3)).containsOnly(false);
        assertThat(cycles.progress().atEnd()).isFalse();
    }

    @Test
    void mergingOnlyNewTablesEndsNoCycle() throws IOException {
        write("flushed", 2000, first, second);
        cycles.poll();
        delete("flushed", first, second);

        assertThat(polls(5)).containsOnly(false);
        assertThat(cycles.progress().rewrittenBytes()).isEqualTo(2000);
    }

    @Test
    void aRunningCompactionDelaysTheEndButAFlushDoesNot() throws IOException {
        delete("a", first, second);
        for (int bytes = 1; bytes <= 5; bytes++) {
            write("output", bytes, second);
            assertThat(cycles.poll()).isFalse();
        }

        write("flushed", 50, first, second);
        assertThat(polls(2)).containsExactly(false, true);
    }

    @Test
    void everyServerMustCompactButTheyNeedNotRestTogether() throws IOException {
        delete("a", first);
        assertThat(polls(5)).containsOnly(false);

        delete("a", second);
        assertThat(polls(2)).containsOnly(false);
        delete("b", first);
        assertThat(cycles.poll()).isTrue();
    }

    @Test
    void compactionsThatNeverRestEndACycleWithTheFourthRewriteOfTheState() throws IOException {
        String input = "a";
        for (int table = 1; table <= 12; table++) {
            delete(input, first, second);
            input = "output" + table;
            write(input, 100, first, second);
            assertThat(cycles.poll()).isEqualTo(table == 12);
        }
    }

    @Test
    void compactionsBeforeTheBeginningDoNotCount() throws IOException {
        delete("a", first, second);
        cycles.poll();
        cycles.beginCycle();

        assertThat(polls(5)).containsOnly(false);
    }

    private List<Boolean> polls(int count) {
        return Stream.generate(cycles::poll).limit(count).toList();
    }

    private static void write(String table, int bytes, Path... stores) throws IOException {
        for (Path store : stores) {
            Files.write(store.resolve(table + ".sst"), new byte[bytes]);
        }
    }

    private static void delete(String table, Path... stores) throws IOException {
        for (Path store : stores) {
            Files.delete(store.resolve(table + ".sst"));
        }
    }
}
