package io.quorate.tests.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.process.ProcessSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A load balancer that runs its recipe from {@code config/deploy}, in which only paths and addresses are replaced. */
record Balancer(ChildProcess process, int port) {
    /** The name under which the recipes serve. */
    static final String HOST = "db.example.org";

    private static final String PACKAGES = "nginx haproxy";

    /** What a distribution's main file does for the recipe. A single process leaves no worker behind when it is killed. */
    private static final String NGINX_MAIN = """
            daemon off;
            master_process off;
            pid nginx.pid;
            error_log stderr;
            events {}
            http {
                access_log off;
                client_body_temp_path nginx-temp;
                proxy_temp_path nginx-temp;
                fastcgi_temp_path nginx-temp;
                uwsgi_temp_path nginx-temp;
                scgi_temp_path nginx-temp;
                include quorate.conf;
            }
            """;

    static Balancer nginx(ProcessCluster processes, Path tls, List<Integer> nodePorts)
            throws IOException, InterruptedException {
        int port = FreePorts.pick(1).get(0);
        Path directory = processes.directory();
        String recipe = recipe("nginx.conf", tls, nodePorts, "listen 443", "listen 127.0.0.1:" + port);
        Files.writeString(directory.resolve("quorate.conf"), recipe);
        Path main = Files.writeString(directory.resolve("nginx.conf"), NGINX_MAIN);
        String program = Browser.onPath("nginx", PACKAGES).toString();
        return start(
                processes,
                "nginx",
                port,
                List.of(program, "-e", "stderr", "-p", directory + "/", "-c", main.toString()));
    }

    static Balancer haproxy(ProcessCluster processes, Path tls, List<Integer> nodePorts)
            throws IOException, InterruptedException {
        int port = FreePorts.pick(1).get(0);
        String recipe = recipe("haproxy.cfg", tls, nodePorts, "bind :443", "bind 127.0.0.1:" + port);
        Path file = Files.writeString(processes.directory().resolve("haproxy.cfg"), recipe);
        String program = Browser.onPath("haproxy", PACKAGES).toString();
        return start(processes, "haproxy", port, List.of(program, "-db", "-f", file.toString()));
    }

    private static String recipe(String file, Path tls, List<Integer> nodePorts, String listen, String listenLocally)
            throws IOException {
        Map<String, String> local =
                new HashMap<>(Map.of("/etc/quorate/balancer", tls.toString(), listen, listenLocally));
        for (int node = 1; node <= nodePorts.size(); node++) {
            local.put("n" + node + ".example.org:7101", "127.0.0.1:" + nodePorts.get(node - 1));
        }
        String text = Files.readString(Path.of("../config/deploy", file));
        for (Map.Entry<String, String> replacement : local.entrySet()) {
            assertThat(text).contains(replacement.getKey());
            text = text.replace(replacement.getKey(), replacement.getValue());
        }
        assertThat(text).as("a recipe without addresses that need a lookup").doesNotContain(".example.org:");
        return text;
    }

    private static Balancer start(ProcessCluster processes, String name, int port, List<String> command)
            throws IOException, InterruptedException {
        ChildProcess process =
                processes.start(new ProcessSpec.External(name, command, Map.of(), processes.logOf(name)));
        process.awaitReady(() -> NodeProcesses.canConnect(port), BalancedCluster.PATIENCE);
        return new Balancer(process, port);
    }

    String name() {
        return process.name();
    }

    /** Returns whether HAProxy's last report on a node is that it failed the check of its readiness. */
    boolean leavesOut(int node) {
        return process.output()
                .lines()
                .filter(line -> line.contains("Server nodes/n" + node + " is "))
                .reduce((earlier, later) -> later)
                .filter(line -> line.contains(" is DOWN"))
                .isPresent();
    }
}
