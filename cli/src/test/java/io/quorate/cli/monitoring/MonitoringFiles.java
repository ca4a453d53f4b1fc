package io.quorate.cli.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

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
        return new ObjectMapper().readTree(text("dashboard.json"));
    }

    public static List<String> ruleQueries() throws IOException {
        return rules().stream().map(rule -> rule.path("expr").asText()).toList();
    }

    /** Returns the queries of panels and variables, with all nodes and shards of the sample's cluster selected. */
    public static List<String> dashboardQueries() throws IOException {
        JsonNode dashboard = dashboard();
        List<String> queries = new ArrayList<>(dashboard.findValuesAsText("expr"));
        for (JsonNode variable : dashboard.at("/templating/list")) {
            if (variable.path("type").asText().equals("query")) {
                queries.add(variable.path("query")
                        .asText()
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
