package io.quorate.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A Markdown page of the manual, as the tests that run or check it see it. */
public record ManualPage(Path file) {
    private static final Pattern BLOCK = Pattern.compile("```(\\w+)\\n(.*?)```", Pattern.DOTALL);

    /** The page at a path relative to the project root. */
    public static ManualPage of(String path) {
        return new ManualPage(Path.of("..", path));
    }

    public String text() throws IOException {
        return Files.readString(file);
    }

    /** The text between a heading, given with its hash signs, and the next heading of any level. */
    public String section(String heading) throws IOException {
        List<String> lines = text().lines().toList();
        assertThat(lines.contains(heading))
                .as("%s has the heading '%s'", file, heading)
                .isTrue();
        StringBuilder section = new StringBuilder();
        boolean fenced = false;
        for (String line : lines.subList(lines.indexOf(heading) + 1, lines.size())) {
            fenced ^= line.startsWith("```");
            if (!fenced && line.startsWith("#")) {
                break;
            }
            section.append(line).append('\n');
        }
        return section.toString();
    }

    /** The code blocks of one language in a section. */
    public List<String> blocks(String heading, String language) throws IOException {
        return blocksIn(section(heading), language);
    }

    /** The code blocks of one language on the whole page. */
    public List<String> blocks(String language) throws IOException {
        return blocksIn(text(), language);
    }

    /** The output that the page shows for one of its shell blocks: the {@code text} block that comes next, if any. */
    public Optional<ShownOutput> outputOf(String block) throws IOException {
        return outputIn(text(), block);
    }

    /** The same within a section, for a block that the page repeats. */
    public Optional<ShownOutput> outputOf(String heading, String block) throws IOException {
        return outputIn(section(heading), block);
    }

    private static Optional<ShownOutput> outputIn(String text, String block) {
        return BLOCK.matcher(text)
                .results()
                .dropWhile(found -> !found.group(2).equals(block))
                .skip(1)
                .findFirst()
                .filter(next -> next.group(1).equals("text"))
                .map(next -> new ShownOutput(next.group(2)));
    }

    private static List<String> blocksIn(String text, String language) {
        return BLOCK.matcher(text)
                .results()
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .toList();
    }

    /** The text between the markers of a generated part. */
    public String generated(String part) throws IOException {
        String text = text();
        return text.substring(start(text, part), end(text, part));
    }

    /** Asserts that a generated part has the expected text. With {@code -Ddocs.update=true}, writes that text first. */
    public void assertGenerated(String part, String expected) throws IOException {
        if (Boolean.getBoolean("docs.update")) {
            String text = text();
            Files.writeString(file, text.substring(0, start(text, part)) + expected + text.substring(end(text, part)));
        }
        assertThat(generated(part).lines().toList())
                .withFailMessage(
                        "The part '%s' of %s differs from the code. Run this test with -Ddocs.update=true to regenerate it.",
                        part, file)
                .isEqualTo(expected.lines().toList());
    }

    private int start(String text, String part) {
        String marker = "<!-- generated: " + part + " -->\n";
        return indexOf(text, marker) + marker.length();
    }

    private int end(String text, String part) {
        return indexOf(text, "<!-- end: " + part + " -->");
    }

    private int indexOf(String text, String marker) {
        int index = text.indexOf(marker);
        assertThat(index).as("position of %s in %s", marker.strip(), file).isNotNegative();
        return index;
    }
}
