package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Listing;
import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.JsonNode;

class ListingTest {
    private static final CommandFailure NO_LEADER = new CommandFailure(ExitCode.UNAVAILABLE, "no leader");

    private final StringWriter out = new StringWriter();

    private Listing listing(boolean json, String... firstPage) {
        CommandSpec spec = CommandSpec.create();
        new CommandLine(spec).setOut(new PrintWriter(out));
        Listing listing = new Listing(spec, json, "rows");
        listing.add(List.of(firstPage), row -> row, row -> row);
        return listing;
    }

    @Test
    void aPageIsPrintedWhenItIsAdded() {
        Listing listing = listing(false, "a", "b");
        assertThat(out).hasToString("a\nb\n");
        listing.end(Map.of("more", false), "(2 rows)");
        assertThat(out).hasToString("a\nb\n(2 rows)\n");
    }

    @Test
    void pagesOfJsonFormOneObjectOnOneLine() {
        Listing listing = listing(true, "a", "b");
        assertThat(out).hasToString("{\"rows\":[\"a\",\"b\"");
        listing.add(List.of("c"), row -> row, row -> row);
        listing.end(Map.of("more", true), "");
        assertThat(out).hasToString("{\"rows\":[\"a\",\"b\",\"c\"],\"more\":true}\n");
    }

    @Test
    void anEmptyListingHasAnEmptyArray() {
        listing(true).end(Map.of("more", false), "");
        assertThat(out).hasToString("{\"rows\":[],\"more\":false}\n");
    }

    @Test
    void aFailureAfterTheFirstRowClosesTheObject() throws IOException {
        assertThat(listing(true, "a").fail(NO_LEADER)).isEqualTo(ExitCode.UNAVAILABLE);
        JsonNode object = LocalCluster.ONE_OBJECT.readTree(out.toString());
        assertThat(object.path("rows")).hasSize(1);
        assertThat(object.path("error").path("message").asString()).isEqualTo("no leader");
    }

    @Test
    void aFailureBeforeTheFirstRowIsReportedAsUsual() {
        assertThatThrownBy(() -> listing(true).fail(NO_LEADER)).isSameAs(NO_LEADER);
        assertThat(out).hasToString("");
    }
}
