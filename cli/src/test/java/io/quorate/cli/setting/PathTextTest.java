package io.quorate.cli.setting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PathTextTest {
    private final List<String> warnings = new ArrayList<>();
    private final PathText paths = new PathText(
            Map.of("HOME", "/nowhere/home", "ID", "n1", "EMPTY", "", "ODD", "a$ID", "DATA", "~/d"), warnings::add);

    @TempDir
    private Path base;

    @ParameterizedTest
    @CsvSource({
        "~, /nowhere/home",
        "~/q, /nowhere/home/q",
        "${HOME}/q, /nowhere/home/q",
        "$HOME/q, /nowhere/home/q",
        "~/node-${ID}/$ID, /nowhere/home/node-n1/n1",
        "${UNSET:-data}/${EMPTY:-x}/${ID:-y}, data/x/n1",
        "${UNSET:-~/q}, /nowhere/home/q",
        "${DATA}/q, /nowhere/home/d/q",
        "${ODD}, a$ID",
        "./~/q, ./~/q",
        "~backup.yaml, ~backup.yaml",
        "Outer$Inner.class, Outer$Inner.class",
        "/mnt/c$/q, /mnt/c$/q"
    })
    void aPathIsExpandedOnce(String text, String expected) {
        assertThat(paths.resolve(base, text)).isEqualTo(base.resolve(expected));
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "${UNSET}/q, UNSET is not set",
        "$UNSET/q, UNSET is not set",
        "${EMPTY}/q, EMPTY is empty",
        "${HOME/q, write a variable as",
        "${A:-${ID}}, write a variable as",
        "~other/q, not another user's home"
    })
    void aPathThatCannotBeExpandedIsRefused(String text, String cause) {
        assertThatThrownBy(() -> paths.resolve(base, text)).hasMessageContainingAll(text, cause);
    }

    @ParameterizedTest
    @ValueSource(strings = {"~", "~/q", "${HOME}/q", "${UNSET}", "$HOME/q", "~other/q", "~/../q"})
    void aPathThatExistsAsWrittenIsKeptWithAWarning(String text) throws IOException {
        Path literal = base.resolve(text);
        Files.createDirectories(literal.normalize());
        assertThat(paths.resolve(base, text)).isEqualTo(literal);
        assertThat(warnings).singleElement().asString().contains(literal.toString(), "is not expanded");
    }
}
