package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Reads the node files of config/deploy with the node's parser, and compares them with the files that start the nodes. */
@Tag("integration")
class DeploymentFilesTest {
    private static final Path DEPLOY = Path.of("../config/deploy");

    @TempDir
    private static Path temp;

    @BeforeAll
    static void makeCertificates() throws Exception {
        Files.copy(TestCertificates.make(temp, "n1", "EC").certificate(), temp.resolve("ca.crt"));
        TestCertificates.make(temp, "quorate-node", "EC");
    }

    @Test
    void theUnitAndTheImageFitTheirNodeFile() throws IOException {
        DaemonConfig config = parse(
                Files.readString(DEPLOY.resolve("node.yaml")), "n1", Files.readString(DEPLOY.resolve("access.yaml")));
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
        DaemonConfig config = parse(
                objects.get("ConfigMap")
                        .at("/data/node.yaml")
                        .asString()
                        .replace("@POD@", "quorate-1")
                        .replace("@NAMESPACE@", "shop"),
                "quorate-node",
                objects.get("ConfigMap").at("/data/access.yaml").asString());
        JsonNode set = objects.get("StatefulSet").path("spec");
        JsonNode pod = set.at("/template/spec");
        JsonNode container = pod.at("/containers/0");
        Map<String, Integer> ports = new HashMap<>();
        container
                .path("ports")
                .forEach(port -> ports.put(
                        port.path("name").asString(), port.path("containerPort").asInt()));

        assertThat(config.tls().orElseThrow().mutual()).isTrue();
        assertThat(config.advertise())
                .hasToString("quorate-1." + set.path("serviceName").asString() + ".shop.svc.cluster.local:"
                        + ports.get("grpc"));
        assertThat(ports)
                .containsEntry("grpc", config.listen().port())
                .containsEntry("https", config.http().orElseThrow().port());
        assertThat(container.findValuesAsString("port"))
                .as("the ports of the probes")
                .hasSize(3)
                .map(ports::get)
                .containsOnly(config.probes().orElseThrow().port());
        assertThat(container.at("/readinessProbe/httpGet/scheme").asString()).isEqualTo("HTTPS");
        assertThat(container.at("/readinessProbe/httpGet/path").asString())
                .as("/ready fails on all pods of a shard that is down")
                .isEqualTo("/serving");
        assertThat(container.findValuesAsString("mountPath"))
                .contains(config.dataDirectory().getParent().toString());
        assertThat(pod.path("terminationGracePeriodSeconds").asLong())
                .isGreaterThan(config.drain().toSeconds());
        assertThat(config.bootstrap().orElseThrow().peers())
                .hasSize(set.path("replicas").asInt())
                .contains(config.advertise().toString());
        assertThat(set.at("/updateStrategy/type").asString())
                .as("a rolling update ignores the disruption budget")
                .isEqualTo("OnDelete");
    }

    @Test
    void aFurtherPodStartsOnlyIfTheInitialPeersWouldAskIt(@TempDir Path root) throws Exception {
        assertThat(startPod(root, "quorate-2", template -> template)).isZero();
        assertThat(startPod(root, "quorate-3", template -> template)).isEqualTo(2);
        assertThat(startPod(root, "quorate-3", template -> template.replace("# - quorate-3", "- quorate-3")))
                .isZero();
    }

    @Test
    void aRemovedPodGetsAnEmptyDirectoryUnlessItHasSomethingToSalvage(@TempDir Path root) throws Exception {
        Path data = Files.createDirectory(root.resolve("data"));
        assertThat(startPod(root, "quorate-2", template -> template)).isZero();
        Files.createFile(data.resolve("REMOVED"));
        Path replica = Files.createDirectories(data.resolve("set-aside/orders"));
        assertThat(startPod(root, "quorate-2", template -> template)).isZero();
        assertThat(replica).exists();

        Files.delete(replica);
        assertThat(startPod(root, "quorate-2", template -> template)).isZero();
        assertThat(data).doesNotExist();
        assertThat(root).isDirectoryRecursivelyContaining("glob:**/removed-*/data/REMOVED");
    }

    /** Runs the pod's script up to the start of the node, and returns its exit code. */
    private static int startPod(Path root, String pod, UnaryOperator<String> edit) throws Exception {
        Map<String, JsonNode> objects = kubernetesObjects();
        Files.writeString(
                root.resolve("template"),
                edit.apply(objects.get("ConfigMap").at("/data/node.yaml").asString()));
        String script = objects.get("StatefulSet")
                .at("/spec/template/spec/containers/0/command/2")
                .asString()
                .replace("/etc/quorate/template/node.yaml", "template")
                .replaceAll("/tmp|/var/lib/quorate", ".")
                .replace("exec quorate", ":");
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script).directory(root.toFile());
        shell.environment().putAll(Map.of("POD", pod, "NAMESPACE", "shop"));
        return shell.start().waitFor();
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

    @Test
    void clientsReachOnlyReadyPodsUnderANameInTheCertificate() throws IOException {
        Map<String, JsonNode> objects = kubernetesObjects();
        JsonNode service = objects.get("clientService");
        assertThat(service.at("/spec/selector"))
                .isEqualTo(objects.get("Service").at("/spec/selector"));
        assertThat(service.at("/spec/publishNotReadyAddresses").asBoolean()).isFalse();
        assertThat(Files.readString(Path.of("../docs/install.md")))
                .contains("DNS:" + service.at("/metadata/name").asString() + ".default.svc.cluster.local")
                .contains(
                        "DNS:" + objects.get("Service").at("/metadata/name").asString() + ".default.svc.cluster.local");
    }

    @Test
    void thePodsLimitCoversTheHeapTheBuffersAndTheStores() throws IOException {
        Map<String, JsonNode> objects = kubernetesObjects();
        JsonNode container = objects.get("StatefulSet").at("/spec/template/spec/containers/0");
        String options = container.path("env").toString();
        double stores =
                1.7 * number("memory: (\\d+)MiB", objects.get("ConfigMap").toString()) / 1024;
        double jvm = number("-Xmx(\\d+)g", options) + number("MaxDirectMemorySize=(\\d+)g", options) + 0.5;
        assertThat(jvm + stores)
                .isLessThan(number(
                        "(\\d+)Gi", container.at("/resources/limits/memory").asString()));
    }

    private static int number(String pattern, String text) {
        return Integer.parseInt(Pattern.compile(pattern)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    private static DaemonConfig parse(String text, String certificate, String policy) throws IOException {
        Path access = Files.writeString(temp.resolve("access.yaml"), policy);
        String local = text.replaceAll("/etc/quorate/(\\w+/)?", "").replace("tls.", certificate + ".");
        DaemonConfig config = ConfigFile.read(Files.writeString(temp.resolve("node.yaml"), local));
        assertThat(config.accessFile()).contains(access);
        return config;
    }

    private static Map<String, JsonNode> kubernetesObjects() throws IOException {
        Map<String, JsonNode> byKind = new HashMap<>();
        try (MappingIterator<JsonNode> documents = new YAMLMapper()
                .readerFor(JsonNode.class)
                .readValues(DEPLOY.resolve("kubernetes.yaml").toFile())) {
            documents.forEachRemaining(object -> byKind.put(
                    object.at("/metadata/name").asString().replaceFirst("^quorate-?", "")
                            + object.path("kind").asString(),
                    object));
        }
        return byKind;
    }
}
