package io.quorate.cli.yaml;

import io.quorate.cli.setting.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** One file with one YAML mapping. */
public final class YamlFile {
    private YamlFile() {}

    /**
     * Text of a file.
     *
     * @throws ConfigException if there is none, or it is larger than {@link SmallFile#MAX_BYTES}
     */
    public static String read(Path file) {
        try {
            return SmallFile.text(file);
        } catch (IOException e) {
            String problem = Files.notExists(file) ? "there is no such file" : "cannot be read: " + e.getMessage();
            throw new ConfigException(file.toString(), List.of(new ConfigProblem(0, problem)));
        }
    }

    /**
     * Makes something of a text.
     *
     * @param file named in messages
     * @param reader takes the settings; returns empty only where it found a problem
     * @throws ConfigException naming every problem and its line
     */
    public static <T> T parse(String file, String text, Function<ConfigSection, Optional<T>> reader) {
        List<ConfigProblem> problems = new ArrayList<>();
        Optional<T> made = reader.apply(new ConfigSection("", YamlReader.read(file, text), problems));
        if (!problems.isEmpty() || made.isEmpty()) {
            problems.sort(Comparator.comparingInt(ConfigProblem::line));
            throw new ConfigException(file, problems);
        }
        return made.get();
    }

    /** Line of a setting at the top level of a file that was taken before; 0 if it is not there, or the file is a pipe. */
    public static int lineOf(Path file, String setting) throws IOException {
        if (!Files.isRegularFile(file)) {
            return 0;
        }
        YamlValue.Entry entry =
                YamlReader.read(file.toString(), SmallFile.text(file)).entries().get(setting);
        return entry == null ? 0 : entry.line();
    }
}
