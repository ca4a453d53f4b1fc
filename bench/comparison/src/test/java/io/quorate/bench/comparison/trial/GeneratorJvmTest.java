package io.quorate.bench.comparison.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.process.ProcessFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class GeneratorJvmTest {
    /** Appends a line to a shared file in each turn. The order of its output would not show when it really ran. */
    public record Task(String name, int turns, boolean replies, String file) {
        public static void main(String[] args) throws IOException, InterruptedException {
            GeneratorJvm.Turns turns = new GeneratorJvm.Turns();
            Task task = GeneratorJvm.accept(args, Task.class, turns);
            for (int turn = 1; turn <= task.turns(); turn++) {
                turns.awaitNext();
                Files.writeString(Path.of(task.file()), task.name() + turn + "\n", StandardOpenOption.APPEND);
            }
            if (!task.replies()) {
                System.exit(7);
            }
            GeneratorJvm.reply(task);
        }
    }

    @Test
    void generatorsAlternateAndOneThatFailsDropsOut(@TempDir Path directory) throws IOException, InterruptedException {
        Path file = Files.createFile(directory.resolve("turns"));
        try (GeneratorJvm a = start(new Task("a", 3, true, file.toString()));
                GeneratorJvm b = start(new Task("b", 2, false, file.toString()));
                GeneratorJvm c = start(new Task("c", 3, true, file.toString()))) {
            GeneratorJvm.takeTurns(List.of(a, b, c));

            assertThat(Files.readAllLines(file)).containsExactly("a1", "b1", "c1", "a2", "b2", "c2", "a3", "c3");
            assertThat(c.result(Task.class).name()).isEqualTo("c");
            assertThatThrownBy(() -> b.result(Task.class))
                    .isInstanceOf(ProcessFailedException.class)
                    .hasMessageContaining("status 7");
        }
    }

    private static GeneratorJvm start(Task task) throws IOException {
        return new GeneratorJvm(List.of(), task, _ -> {});
    }
}
