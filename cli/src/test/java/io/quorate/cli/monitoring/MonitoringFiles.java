package io.quorate.cli.monitoring;

import io.quorate.statemachine.client.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Reads the files in config/monitoring. */
public final class MonitoringFiles {
    static final Path DIRECTORY = Path.of("..", "config", "monitoring");

    private MonitoringFiles() {}

    static String text(String name) throws IOException {
        return Files.readString(DIRECTORY.resolve(name));
    }

    static List<JsonNode> rules() throws IOException {
        return new YAMLMapper().readTree(text("alerts.yml")).findParents("alert");
    }

    static JsonNode dashboard() throws IOException {
        return Json.MAPPER.readTree(text("dashboard.json"));
    }

    public static List<String> ruleQueries() throws IOException {
        return rules().stream().map(rule -> rule.path("expr").asString()).toList();
    }

    /** Returns the queries of panels and variables, with all nodes and shards of the sample's cluster selected. */
    public static List<String> dashboardQueries() throws IOException {
        JsonNode dashboard = dashboard();
        List<String> queries = new ArrayList<>(dashboard.findValuesAsString("expr"));
        for (JsonNode variable : dashboard.at("/templating/list")) {
            if (variable.path("type").asString().equals("query")) {
                queries.add(variable.path("query")
                        .asString()
                        .replaceFirst("label_values\\((.+), (\\w+)\\)", "count by ($2) ($1)"));
            }
        }
        queries.replaceAll(query -> query.replace("$cluster", "main")
                .replace("$instance", ".*")
                .replace("$shard", ".*")
                .replace("$__rate_interval", "5m"));
        return queries;
    }
}
