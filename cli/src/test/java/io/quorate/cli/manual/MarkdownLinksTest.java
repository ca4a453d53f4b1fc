package io.quorate.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every relative link in the project's Markdown files leads to a file that exists, and to a heading in it if it names one. */
class MarkdownLinksTest {
    @Test
    void everyRelativeLinkAndAnchorResolves() throws IOException {
        List<Path> pages = MarkdownLinks.pagesBelow(Path.of(".."));
        assertThat(pages).contains(Path.of("..", "README.md"), Path.of("..", "docs", "cli.md"));

        assertThat(MarkdownLinks.brokenBelow(Path.of(".."))).isEmpty();
    }

    @Test
    void missingFilesAndHeadingsAreFoundButCodeIsIgnored(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("other.md"), """
                # Use your `RaftServer`, too
                ## Limits
                ## Limits
                ```sh
                # comment
                ```
                """);
        Path page = Files.writeString(directory.resolve("page.md"), """
                # Top
                [a](other.md#use-your-raftserver-too) [b](other.md#limits-1) [c](#top) [d](https://example.org/x)
                [e](gone.md) [`f`](other.md#comment) [g](#bottom) `[h](code.md)`
                ```
                [i](fenced.md)
                ```
                [j]: other.md#limits-2
                """);

        assertThat(MarkdownLinks.brokenLinks(page))
                .containsExactly("gone.md", "other.md#comment", "#bottom", "other.md#limits-2");
    }
}
