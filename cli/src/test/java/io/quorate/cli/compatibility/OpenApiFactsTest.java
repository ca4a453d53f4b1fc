package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenApiFactsTest {
    private static final String DOCUMENT = """
            {"paths": {"/shards": {"post": {
               "description": "Creates",
               "parameters": [{"name": "wait", "in": "query", "required": false, "schema": {"type": "boolean"}}],
               "requestBody": {"content": {"json": {"schema":
                 {"required": ["name"], "properties": {"name": {"type": "string"}, "engine": {"enum": ["raft"]}}}}}},
               "responses": {"201": {"content": {"json": {"schema": {"$ref": "#/components/Created"}}}}}}}},
             "components": {"Created": {"required": ["lsn"], "properties": {"lsn": {"type": "integer"}}}}}
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /shards  | /groups            | removed or changed: openapi post /shards
            201      | 200                | status 201
            integer  | string             | .lsn: type "integer"
            ["lsn"]  | []                 | has "lsn"
            raft     | paxos              | may be "raft"
            false    | true               | newly required post /shards: query wait
            ["name"] | ["name", "engine"] | newly required post /shards body json: has "engine"
            """)
    void aChangeThatBreaksACallerIsNamed(String before, String after, String finding) {
        assertThat(breaks(before, after)).anyMatch(line -> line.contains(finding));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Creates   | Makes
            Created   | Made
            ["name"]  | []
            ["lsn"]   | ["lsn", "epoch"]
            ["raft"]  | ["raft", "paxos"]
            "engine": | "optional": {"required": ["inner"]}, "engine":
            """)
    void additionsAndNewWordingPass(String before, String after) {
        assertThat(breaks(before, after)).isEmpty();
    }

    private static List<String> breaks(String before, String after) {
        assertThat(DOCUMENT).contains(before);
        return facts(DOCUMENT.replace(before, after))
                .breaksSince(facts(DOCUMENT).lines());
    }

    private static Snapshot facts(String document) {
        Snapshot snapshot = new Snapshot();
        OpenApiFacts.add(snapshot, CommandReply.parse(document));
        return snapshot;
    }
}
