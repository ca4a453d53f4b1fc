package io.quorate.cli.process;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The JVM options of nodes that run briefly, for which a fast start matters more than throughput. */
public final class TrialJvm {
    private static final Pattern MAY_CHOOSE_COLLECTOR =
            Pattern.compile("-XX:\\+Use\\w+GC|AggressiveHeap|(^|\\s)@|VMOptionsFile=|-XX:Flags=");

    private TrialJvm() {}

    /** Names no collector if the environment, which the nodes inherit, may name one: the JVM refuses to start with two. */
    public static List<String> options(Map<String, String> environment) {
        boolean chosen = Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
                .map(name -> environment.getOrDefault(name, ""))
                .anyMatch(MAY_CHOOSE_COLLECTOR.asPredicate());
        return chosen
                ? List.of("-Xmx256m", "-XX:TieredStopAtLevel=1")
                : List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
    }
}
