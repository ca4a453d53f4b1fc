package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.DaemonConfig;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Installs the chart on a real API server and controller manager. No pod runs: the test reports their states, as a kubelet would. */
@Tag("release")
class KubernetesTest {
    private static final Path DEPLOY = Path.of("../config/deploy").toAbsolutePath();
    private static final Path CHART = DEPLOY.resolve("chart");
    private static final String POD_VALUES = """
            imagePullPolicy: Always
            imagePullSecrets: [{name: registry}]
            serviceAccount: {create: true, annotations: {role: backup}}
            clientService: {type: NodePort, annotations: {scheme: internal}}
            tolerations: [{key: database, operator: Exists}]
            nodeSelector: {disk: ssd}
            priorityClassName: system-cluster-critical
            podLabels: {team: shop}
            podAnnotations: {note: 'a: b'}
            jvmOptions: [-XX:+UseZGC, '-Dnote="#1"']
            terminationGracePeriodSeconds: 45
            extraEnv: [{name: TZ, value: UTC}]
            extraVolumes: [{name: dumps, emptyDir: {}}]
            extraVolumeMounts: [{name: dumps, mountPath: /dumps}]
            """;

    private final List<Process> processes = new ArrayList<>();
    private Tools tools;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @BeforeEach
    void findTools() {
        tools = new Tools(
                directory,
                Map.of(
                        "HOME",
                        directory.toString(),
                        "KUBECONFIG",
                        directory.resolve("kubeconfig").toString(),
                        "SETTLE_SECONDS",
                        "1"));
    }

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void thePlainFileIsTheRenderedDefault() throws Exception {
        assertThat(objects(Files.readString(DEPLOY.resolve("kubernetes.yaml"))))
                .hasSize(5)
                .isEqualTo(objects(tools.run("helm", "template", "quorate", CHART)));
    }

    @Test
    void mistakenValuesAreRefusedByName() {
        assertThatThrownBy(() -> tools.run("helm", "template", CHART, "--set", "storage.sizes=1Gi"))
                .hasMessageContaining("sizes");
        assertThatThrownBy(() -> tools.run("helm", "template", CHART, "--set", "replicas=1"))
                .hasMessageContaining("initialReplicas");
        assertThatThrownBy(() -> tools.run("helm", "template", CHART, "--set", "settings.memory=1GiB"))
                .hasMessageContaining("settings.memory");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {heap: 4g}                                                      |
            {heap: 4097m}                                                   | -Xmx4097m is above resources.limits.memory of 4Gi
            {heap: 64g, resources: {requests: {cpu: 2}}}                    |
            {resources: {limits: {memory: 1G}}}                             | is above resources.limits.memory of 1G
            {resources: {limits: {memory: 1.1G}}}                           |
            {resources: {limits: {memory: 0.9Gi}}}                          | is above
            {resources: {limits: {memory: 1048576Ki}}}                      |
            {resources: {limits: {memory: 1073741823}}}                     | is above
            {resources: {limits: {memory: 1073741824}}}                     |
            {resources: {limits: {memory: "1e9"}}}                          | is above
            {resources: {limits: {memory: 1E}}}                             |
            {resources: {limits: {memory: 4096m}}}                          | is above
            {resources: {limits: {memory: 4GB}}}                            | not a quantity
            {jvmOptions: [-Xmx5G]}                                          | -Xmx5G is above
            {jvmOptions: "-Xmx1g  -XX:MaxHeapSize=5000000000"}              | MaxHeapSize=5000000000 is above
            {heap: 8g, jvmOptions: [-Xmx8g, -Xmx2097152k]}                  |
            {extraEnv: [{name: _JAVA_OPTIONS, value: -Xmx1t}]}              | -Xmx1t is above
            {extraEnv: [{name: QUORATE_JAVA_OPTS, value: -Xmx8g}]}          | belong in jvmOptions
            {jvmOptions: [-Xms2g]}                                          | the initial heap of -Xms2g
            {jvmOptions: [-Xmx1.5g]}                                        | does not end in a size
            {jvmOptions: ["-XX:MaxRAMPercentage=150"]}                      | no effect
            {settings: {drain: 30001ms}}                                    | longer than terminationGracePeriodSeconds of 30
            {settings: {drain: 0.4 Minutes}}                                |
            {settings: {drain: PT1M}}                                       | longer than
            {settings: {drain: 1m30s}, terminationGracePeriodSeconds: 89}   | longer than
            {settings: {drain: 1m30s}, terminationGracePeriodSeconds: 100}  |
            {terminationGracePeriodSeconds: 9}                              | settings.drain of 10s
            {settings: {drain: 60}}                                         | not a duration
            {roles: {certificates: {node: []}}}                             | roles.certificates.node is empty
            {podLabels: {app.kubernetes.io/name: other}}                    | podLabels may not
            {serviceAccount: {annotations: {role: backup}}}                 | without serviceAccount.create
            """)
    void valuesThatCannotWorkAreRefusedWithTheCause(String values, String refusal) throws Exception {
        if (refusal == null) {
            assertThat(render(values)).containsKey("StatefulSet");
        } else {
            assertThatThrownBy(() -> render(values)).hasMessageContaining(refusal);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                                     | {node: [quorate-node], operator: [operator]}
            {roles: {}}                                            | {node: [quorate-node]}
            {roles: {tokens: []}}                                  | {node: [quorate-node]}
            {roles: {certificates: {operator: null}}}              | {node: [quorate-node]}
            {roles: {certificates: {node: [db], writer: [shop]}}}  | {node: [db], writer: [shop]}
            """)
    void rolesReplaceTheDefaultOnes(String values, String certificates) throws Exception {
        String access = render(values).get("ConfigMap").at("/data/access.yaml").asString();
        assertThat(objects(access).get(0).path("certificates"))
                .isEqualTo(objects(certificates).get(0));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            resources          | {limits: {memory: 2Gi}} | /containers/0/resources
            resources          | {}                      | /containers/0/resources
            securityContext    | {runAsNonRoot: true}    | /containers/0/securityContext
            podSecurityContext | {fsGroup: 7}            | /securityContext
            affinity           | {}                      | /affinity
            """)
    void aMapKeepsNothingOfItsDefault(String key, String map, String path) throws Exception {
        assertThat(render(key + ": " + map).get("StatefulSet").at("/spec/template/spec" + path))
                .isEqualTo(objects(map).get(0));
    }

    @Test
    void aNullLimitIsLeftOut() throws Exception {
        assertThat(render("resources: {limits: {memory: null, cpu: 2}}")
                        .get("StatefulSet")
                        .findValue("limits"))
                .hasToString("{\"cpu\":2}");
    }

    private Map<String, JsonNode> render(String values) throws Exception {
        Path file = Files.writeString(directory.resolve("values.yaml"), values);
        Map<String, JsonNode> byKind = new HashMap<>();
        objects(tools.run("helm", "template", CHART, "--values", file))
                .forEach(object -> byKind.put(object.path("kind").asString(), object));
        return byKind;
    }

    @Test
    void theChartInstallsAndUnreadyPodsAreReplacedOneAtATimeButNotDrained() throws Exception {
        startControlPlane();
        Files.writeString(directory.resolve("values.yaml"), """
                replicas: 4
                storage: {size: 5Gi, class: fast}
                tls: {secret: own-tls}
                roles: {certificates: {writer: ['shop-*']}, tokens: [{name: billing, role: writer, sha256: '%s'}]}
                backups: {places: ['s3://bucket/prefix'], s3: {region: eu-west-1}, credentialsSecret: aws, keySecret: key, claim: backups}
                settings: {preset: many-shards}
                """.formatted("1".repeat(64)) + POD_VALUES);
        tools.run("helm", "install", "quorate", CHART, "--values", "values.yaml");
        eventually().until(() -> images().size() == 4);
        assertThat(kubectl(
                        "get",
                        "pvc",
                        "data-quorate-3",
                        "-o",
                        "jsonpath={.spec.storageClassName} {.spec.resources.requests.storage}"))
                .isEqualTo("fast 5Gi");
        assertThatANodeAcceptsItsFile();
        assertThatAPodHasItsValues();

        for (String pod : images().keySet()) {
            report(pod, "False");
        }
        Files.writeString(
                directory.resolve("eviction.json"),
                "{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"quorate-0\"}}");
        assertThatThrownBy(() -> kubectl(
                        "create", "--raw", "/api/v1/namespaces/default/pods/quorate-0/eviction", "-f", "eviction.json"))
                .hasMessageContaining("TooManyRequests");

        tools.run("helm", "upgrade", "quorate", CHART, "--values", "values.yaml", "--set", "image=cured");
        Process restart = tools.start("sh", DEPLOY.resolve("restart-pods.sh"));
        processes.add(restart);
        Set<String> running = new HashSet<>();
        while (running.size() < 4) {
            eventually().until(() -> cured().size() > running.size());
            // The next pod must wait while this replacement does not run.
            eventually().during(Duration.ofSeconds(3)).until(() -> cured().size() == running.size() + 1);
            for (String pod : cured()) {
                if (running.add(pod)) {
                    report(pod, "False");
                }
            }
        }
        for (String pod : running) {
            report(pod, "True");
        }
        UserProgram.awaitSuccess(restart, tools.logOf("sh"));
    }

    private void assertThatAPodHasItsValues() throws Exception {
        JsonNode pod = objects(kubectl("get", "pod", "quorate-0", "-o", "yaml")).get(0);
        Map<String, String> expected = Map.ofEntries(
                Map.entry("/metadata/labels/team", "shop"),
                Map.entry("/metadata/annotations/note", "a: b"),
                Map.entry("/spec/imagePullSecrets/0/name", "registry"),
                Map.entry("/spec/serviceAccountName", "quorate"),
                Map.entry("/spec/tolerations/0/key", "database"),
                Map.entry("/spec/nodeSelector/disk", "ssd"),
                Map.entry("/spec/priorityClassName", "system-cluster-critical"),
                Map.entry("/spec/terminationGracePeriodSeconds", "45"),
                Map.entry("/spec/topologySpreadConstraints/0/topologyKey", "topology.kubernetes.io/zone"),
                Map.entry(
                        "/spec/topologySpreadConstraints/0/labelSelector/matchLabels/app.kubernetes.io~1name",
                        "quorate"),
                Map.entry("/spec/containers/0/imagePullPolicy", "Always"),
                Map.entry("/spec/containers/0/readinessProbe/httpGet/path", "/serving"));
        expected.forEach(
                (path, value) -> assertThat(pod.at(path).asString()).as(path).isEqualTo(value));
        assertThat(pod.findValuesAsString("mountPath")).contains("/dumps");
        assertThat(pod.at("/spec/containers/0/env").findValuesAsString("value"))
                .contains("UTC")
                .anyMatch(options -> options.startsWith("-Xmx1g ") && options.endsWith(" -XX:+UseZGC -Dnote=\"#1\""));
        assertThat(kubectl("get", "serviceaccount", "quorate", "-o", "jsonpath={.metadata.annotations.role}"))
                .isEqualTo("backup");
        assertThat(kubectl(
                        "get",
                        "service",
                        "quorate-client",
                        "-o",
                        "jsonpath={.spec.type} {.metadata.annotations.scheme}"))
                .isEqualTo("NodePort internal");
    }

    private void assertThatANodeAcceptsItsFile() throws Exception {
        Files.copy(TestCertificates.make(directory, "quorate-node", "EC").certificate(), directory.resolve("ca.crt"));
        Files.writeString(directory.resolve("archive.key"), "1".repeat(64));
        Files.writeString(
                directory.resolve("access.yaml"),
                kubectl("get", "configmap", "quorate", "-o", "jsonpath={.data.access\\.yaml}"));
        String text = kubectl("get", "configmap", "quorate", "-o", "jsonpath={.data.node\\.yaml}")
                .replace("@POD@", "quorate-3")
                .replace("@NAMESPACE@", "default")
                .replaceAll("/etc/quorate/\\w+/", "")
                .replace("tls.", "quorate-node.");
        DaemonConfig config = ConfigFile.read(Files.writeString(directory.resolve("node.yaml"), text));

        assertThat(config.seeds()).contains(config.advertise().toString());
        assertThat(config.bootstrap().orElseThrow().peers()).hasSize(3);
        assertThat(config.backupPlaces()).containsExactly("s3://bucket/prefix");
        assertThat(config.archiveKey()).isPresent();
        assertThat(config.preset()).hasToString("many-shards");
    }

    private void startControlPlane() throws Exception {
        List<Integer> ports = FreePorts.pick(3);
        String etcd = "http://127.0.0.1:" + ports.get(0);
        String peer = "http://127.0.0.1:" + ports.get(1);
        String token = UUID.randomUUID().toString();
        tools.run("openssl", "genrsa", "-out", "account.key", 2048);
        Files.writeString(directory.resolve("tokens"), token + ",admin,1,system:masters\n");
        Files.writeString(directory.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: admin}}]
                users: [{name: admin, user: {token: '%s'}}]
                clusters: [{name: test, cluster: {server: 'https://127.0.0.1:%d', certificate-authority: certs/apiserver.crt}}]
                """.formatted(token, ports.get(2)));
        processes.add(tools.start(
                "etcd",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer));
        processes.add(tools.start(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + ports.get(2),
                "--cert-dir=certs",
                "--token-auth-file=tokens",
                "--service-account-key-file=account.key",
                "--service-account-signing-key-file=account.key",
                "--service-account-issuer=test",
                "--service-cluster-ip-range=127.1.0.0/24"));
        eventually()
                .untilAsserted(() -> kubectl(
                        "label",
                        "--overwrite",
                        "namespace",
                        "default",
                        "pod-security.kubernetes.io/enforce=restricted"));
        processes.add(tools.start(
                "kube-controller-manager",
                "--kubeconfig=kubeconfig",
                "--leader-elect=false",
                "--secure-port=0",
                "--controllers=statefulset,disruption,serviceaccount"));
    }

    private String kubectl(Object... arguments) throws IOException, InterruptedException {
        return tools.run("kubectl", arguments);
    }

    private void report(String pod, String ready) throws Exception {
        kubectl(
                "patch",
                "pod",
                pod,
                "--subresource=status",
                "--type=merge",
                "-p",
                "{\"status\": {\"phase\": \"Running\", \"conditions\": [{\"type\": \"Ready\", \"status\": \"" + ready
                        + "\"}]}}");
    }

    private Map<String, String> images() throws Exception {
        return kubectl(
                        "get",
                        "pods",
                        "-o",
                        "jsonpath={range .items[*]}{.metadata.name} {.spec.containers[0].image}{'\\n'}{end}")
                .lines()
                .map(line -> line.split(" "))
                .collect(Collectors.toMap(pod -> pod[0], pod -> pod[1]));
    }

    private Set<String> cured() throws Exception {
        Map<String, String> pods = new HashMap<>(images());
        pods.values().retainAll(Set.of("cured"));
        return pods.keySet();
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(500));
    }

    private static List<JsonNode> objects(String yaml) throws IOException {
        try (MappingIterator<JsonNode> documents =
                new YAMLMapper().readerFor(JsonNode.class).readValues(yaml)) {
            return documents.readAll();
        }
    }
}
