package io.quorate.statemachine.node.lineage.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SideStateTest {
    private static String rowOf(SideState state) {
        String right = state.takesWrites() ? "write" : state.mayPromoteItself() ? "promote itself" : "";
        String advice = state.advice() == SideState.Advice.NONE
                ? ""
                : state.advice().name().replace('_', ' ');
        return (state + "|" + right + "|" + advice).toLowerCase(Locale.ROOT);
    }

    @Test
    void theInternalsShowTheTableThatTheCodeUses() throws IOException {
        List<String> documented = Files.readAllLines(Path.of("../../docs/internals/lineage.md")).stream()
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.replace("`", "").replace(" the ", " ").split(" ?\\| ?", -1))
                .map(cells -> (cells[1] + "|" + cells[3] + "|" + cells[4]).toLowerCase(Locale.ROOT))
                .toList();

        assertThat(documented)
                .containsExactlyElementsOf(
                        Stream.of(SideState.values()).map(SideStateTest::rowOf).toList());
    }
}
