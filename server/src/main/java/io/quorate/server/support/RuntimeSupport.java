package io.quorate.server.support;

import io.quorate.server.metrics.MetricsPage;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ThreadOwner;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Serves a description of the JVM, the metrics and a thread dump. */
public final class RuntimeSupport implements NodeModule {
    /** In the order of their use if not all fit. An application's own metrics are left out, because their labels may be user data. */
    private static final List<String> METRIC_PREFIXES = List.of("jvm_", "process_", "quorate_", "ratis_");

    /** Sizes, numbers and switches. Properties, agents and commands may hold secrets. */
    private static final Pattern PLAIN_OPTION =
            Pattern.compile("-X(mx|ms|mn|ss)\\d+[kKmMgGtT]?|-XX:[+-]\\w+|-XX:\\w+=[\\d.]+[kKmMgGtT]?");

    /** The threads that no {@link ThreadOwner} makes. These names have no room for a word of an application. */
    private static final Pattern LIBRARY_THREAD = Pattern.compile("(main|access-file|quorate-(port|frames)|http(-io)?"
            + "|grpc-(default|nio|epoll)-(executor|boss-ELG|worker-ELG))(-\\d+){0,2}");

    private static final int MAX_FRAMES = 64;

    private final MetricsPage metrics;

    /** @param metrics must ask no other node */
    public RuntimeSupport(MetricsPage metrics) {
        this.metrics = metrics;
    }

    @Override
    public void start(ModuleContext node) {
        List<ThreadOwner> owners =
                List.of(node.threads(), node.shards().executors().threads());
        node.serve(
                SupportOps.RUNTIME,
                limit -> new SupportOps.RuntimeReport(
                        Excerpt.head(jvm(), limit.bytes()),
                        Excerpt.head(metricLines(), limit.bytes()),
                        Excerpt.head(threads(node.self(), owners), limit.bytes())));
    }

    private static List<String> jvm() {
        RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        return List.of(
                "java: " + runtime.getVmName() + " " + runtime.getVmVersion(),
                "system: " + system.getName() + " " + system.getVersion() + " " + system.getArch(),
                "processors: " + system.getAvailableProcessors(),
                "maxHeapBytes: " + Runtime.getRuntime().maxMemory(),
                "started: " + Instant.ofEpochMilli(runtime.getStartTime()),
                "now: " + Instant.now(),
                "options: " + String.join(" ", plainOptions(runtime.getInputArguments())));
    }

    static List<String> plainOptions(List<String> options) {
        return options.stream().filter(PLAIN_OPTION.asMatchPredicate()).toList();
    }

    private List<String> metricLines() {
        StringWriter page = new StringWriter();
        try {
            metrics.write(page, MetricsPage.contentType("text/plain"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the metrics into memory", e);
        }
        List<String> lines = page.toString().lines().toList();
        return METRIC_PREFIXES.stream()
                .flatMap(prefix -> lines.stream().filter(line -> line.startsWith(prefix)))
                .toList();
    }

    /** An application may name any thread after its requests, so only the names that the node or its libraries gave are shown. */
    static List<String> threads(PeerId self, List<ThreadOwner> owners) {
        Pattern ratis = Pattern.compile(Pattern.quote(self.toString()) + "[\\w.@>-]*");
        Map<Long, String> names = new HashMap<>();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            ThreadOwner.givenName(thread)
                    .or(() -> Optional.of(thread.getName())
                            .filter(LIBRARY_THREAD.asMatchPredicate().or(ratis.asMatchPredicate())))
                    .ifPresent(name -> names.put(thread.threadId(), name));
        }
        List<String> dump = new ArrayList<>();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, MAX_FRAMES)) {
            String name = names.getOrDefault(thread.getThreadId(), "<omitted>");
            StringBuilder text =
                    new StringBuilder("\"" + name + "\" #" + thread.getThreadId() + " " + thread.getThreadState());
            if (thread.getLockName() != null) {
                text.append(" on ").append(thread.getLockName());
            }
            if (thread.getLockOwnerId() >= 0) {
                text.append(" owned by #").append(thread.getLockOwnerId());
            }
            dump.add(text + frames(thread.getStackTrace()));
        }
        owners.stream()
                .flatMap(owner -> owner.liveVirtualThreads().stream())
                .distinct()
                .forEach(thread -> dump.add("\"" + thread.getName() + "\" #" + thread.threadId() + " virtual "
                        + thread.getState() + frames(thread.getStackTrace())));
        return dump;
    }

    private static String frames(StackTraceElement[] stack) {
        return Stream.of(stack)
                .limit(MAX_FRAMES)
                .map(frame -> "\n\tat " + frame)
                .collect(Collectors.joining("", "", "\n"));
    }

    @Override
    public void stop() {}
}
