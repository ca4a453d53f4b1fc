package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.http.HttpRoute;
import io.quorate.statemachine.access.AccessRole;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class OpenApiTest {
    private final OpenApiDocument document = new OpenApiDocument();

    @Test
    void theDocumentHasExactlyTheRoutesWithTheirRolesAndParameters() {
        Map<String, HttpRoute> routes = new HashMap<>(OpenApiDocument.routes());
        routes.keySet().removeIf(name -> name.matches("GET /(ui.*)?"));
        assertThat(document.operations().keySet()).containsExactlyInAnyOrderElementsOf(routes.keySet());

        document.operations().forEach((name, operation) -> {
            HttpRoute route = routes.get(name);
            assertThat(operation
                            .path("x-least-role")
                            .asString(operation.path("x-role").asString()))
                    .as(name)
                    .isEqualTo(route.role().map(AccessRole::toString).orElse("none"));
            assertThat(parameters(operation, "query")).as(name).containsExactlyInAnyOrderElementsOf(route.parameters());
            assertThat(parameters(operation, "header").contains(HttpRoute.IDEMPOTENCY_KEY))
                    .as("%s lists the idempotency key", name)
                    .isEqualTo(route.honoursIdempotencyKey());
            assertThat(parameters(operation, "path"))
                    .as(name)
                    .isEqualTo(Pattern.compile("\\{(\\w+)")
                            .matcher(name)
                            .results()
                            .map(match -> match.group(1))
                            .toList());
        });
    }

    private List<String> parameters(JsonNode operation, String place) {
        List<JsonNode> all = new ArrayList<>();
        operation.path("parameters").forEach(parameter -> all.add(document.resolve(parameter)));
        return all.stream()
                .filter(parameter -> parameter.path("in").asString().equals(place))
                .map(parameter -> parameter.path("name").asString())
                .toList();
    }

    @Test
    void theCheckOfAnswersFindsMissingMistypedAndUndocumentedFields() {
        JsonNode schema = JsonNodeFactory.instance.objectNode().put("$ref", "#/components/schemas/Member");
        ObjectNode member = JsonNodeFactory.instance
                .objectNode()
                .put("node", "n1")
                .put("address", "a:1")
                .put("role", "voter");
        document.validate("member", schema, member);

        for (JsonNode wrong : List.<JsonNode>of(
                member.deepCopy().retain("node"),
                member.deepCopy().put("node", 1),
                member.deepCopy().put("role", "VOTER"),
                member.deepCopy().put("zone", "a"))) {
            assertThatThrownBy(() -> document.validate("member", schema, wrong)).isInstanceOf(AssertionError.class);
        }
    }
}
