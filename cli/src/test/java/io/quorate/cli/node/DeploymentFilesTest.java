package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.quorate.cli.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the node files of config/deploy with the node's parser, and compares them with the files that start the nodes. */
@Tag("integration")
class DeploymentFilesTest {
    private static final Path DEPLOY = Path.of("../config/deploy");

    @TempDir
    private static Path temp;

    @BeforeAll
    static void makeCertificates() throws Exception {
        Files.copy(TestCertificates.make(temp, "tls", "EC").certificate(), temp.resolve("ca.crt"));
    }

    @Test
    void theUnitAndTheImageFitTheirNodeFile() throws IOException {
        DaemonConfig config = parse(Files.readString(DEPLOY.resolve("node.yaml")));
        Path state = config.dataDirectory().getParent();
        assertThat(config.tls().orElseThrow().mutual()).isTrue();
        assertThat(Files.readAllLines(DEPLOY.resolve("quorate.service")))
                .contains("StateDirectory=" + Path.of("/var/lib").relativize(state));
        assertThat(Files.readAllLines(DEPLOY.resolve("Containerfile")))
                .contains("VOLUME " + state)
                .contains("EXPOSE " + config.listen().port() + " "
                        + config.http().orElseThrow().port());
    }

    @Test
    void theStatefulSetFitsItsNodeFile() throws IOException {
        Map<String, JsonNode> objects = kubernetesObjects();
        DaemonConfig config = parse(objects.get("ConfigMap")
                .at("/data/node.yaml")
                .asText()
                .replace("@POD@", "quorate-1")
                .replace("@NAMESPACE@", "shop"));
        JsonNode set = objects.get("StatefulSet").path("spec");
        JsonNode pod = set.at("/template/spec");
        JsonNode container = pod.at("/containers/0");
        Map<String, Integer> ports = new HashMap<>();
        container
                .path("ports")
                .forEach(port -> ports.put(
                        port.path("name").asText(), port.path("containerPort").asInt()));

        assertThat(config.tls().orElseThrow().mutual()).isTrue();
        assertThat(config.advertise())
                .hasToString("quorate-1." + set.path("serviceName").asText() + ".shop.svc.cluster.local:"
                        + ports.get("grpc"));
        assertThat(ports)
                .containsEntry("grpc", config.listen().port())
                .containsEntry("https", config.http().orElseThrow().port());
        assertThat(container.findValuesAsText("port"))
                .as("the ports of the probes")
                .hasSize(3)
                .map(ports::get)
                .containsOnly(config.probes().orElseThrow().port());
        assertThat(container.at("/readinessProbe/httpGet/scheme").asText()).isEqualTo("HTTPS");
        assertThat(container.findValuesAsText("mountPath"))
                .contains(config.dataDirectory().getParent().toString());
        assertThat(pod.path("terminationGracePeriodSeconds").asLong())
                .isGreaterThan(config.drain().toSeconds());
    }

    @Test
    void theServiceAndTheDisruptionBudgetSelectThePods() throws IOException {
        Map<String, JsonNode> objects = kubernetesObjects();
        JsonNode set = objects.get("StatefulSet").path("spec");
        assertThat(set.at("/template/metadata/labels"))
                .isNotEmpty()
                .isEqualTo(objects.get("Service").at("/spec/selector"))
                .isEqualTo(objects.get("PodDisruptionBudget").at("/spec/selector/matchLabels"));
        assertThat(set.path("serviceName")).isEqualTo(objects.get("Service").at("/metadata/name"));
    }

    private static DaemonConfig parse(String text) throws IOException {
        return ConfigFile.read(Files.writeString(temp.resolve("node.yaml"), text.replace("/etc/quorate/tls/", "")));
    }

    private static Map<String, JsonNode> kubernetesObjects() throws IOException {
        Map<String, JsonNode> byKind = new HashMap<>();
        try (MappingIterator<JsonNode> documents = new YAMLMapper()
                .readerFor(JsonNode.class)
                .readValues(DEPLOY.resolve("kubernetes.yaml").toFile())) {
            documents.forEachRemaining(object -> byKind.put(object.path("kind").asText(), object));
        }
        return byKind;
    }
}
