package io.quorate.server.ui;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopologyPageTest {
    private static final String ASSETS = "/ui/replication/assets/";
    private final TopologyPage page = new TopologyPage();

    @Test
    void everyAssetIsServedUnchanged() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/main/resources/io/quorate/server/ui/assets"))) {
            assertThat(files)
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(page.find(ASSETS + file.getFileName())
                                    .map(found -> found.content().utf8()))
                            .contains(Files.readString(file)));
        }
    }

    @Test
    void filesHaveTheTypesThatBrowsersRequire() {
        assertThat(Stream.of(TopologyPage.PATH, ASSETS + "main.js", ASSETS + "base.css"))
                .map(path -> page.find(path).orElseThrow().contentType())
                .containsExactly(
                        "text/html; charset=utf-8", "text/javascript; charset=utf-8", "text/css; charset=utf-8");
    }

    @Test
    void noOtherPathFindsAFile() {
        assertThat(Stream.of("", "absent.js", "../assets/main.js", "../TopologyPage.class", "main.js/", "main.js\n"))
                .allSatisfy(name -> assertThat(page.find(ASSETS + name)).isEmpty());
    }
}
