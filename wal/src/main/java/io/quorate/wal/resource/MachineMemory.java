package io.quorate.wal.resource;

import java.lang.management.ManagementFactory;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * The memory from which the JVM has derived its own defaults: the machine's, or the lowest limit of the process's control group and its
 * parents. {@code OperatingSystemMXBean} reads the control groups separately and misses a parent's limit, and only the diagnostic command
 * {@code VM.info} shows the JVM's own figure. Thread-safe; the JVM is asked once.
 */
public final class MachineMemory {
    private static final Pattern PHYSICAL = Pattern.compile("\nMemory: \\d+k page, physical (\\d{1,15})k");

    private static final class Once {
        static final long BYTES = ofJvm().orElseGet(MachineMemory::ofOperatingSystem);
    }

    private MachineMemory() {}

    /** Returns the memory in bytes, or 0 on a runtime that cannot tell. */
    public static long bytes() {
        return Once.BYTES;
    }

    /** Returns empty if the runtime lacks the module {@code jdk.management}, or is not HotSpot. */
    static OptionalLong ofJvm() {
        try {
            ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
            return parse(
                    String.valueOf(ManagementFactory.getPlatformMBeanServer().invoke(commands, "vmInfo", null, null)));
        } catch (JMException | LinkageError | InternalError | RuntimeException unknown) {
            return OptionalLong.empty();
        }
    }

    static OptionalLong parse(String vmInfo) {
        Matcher line = PHYSICAL.matcher(vmInfo);
        return line.find() ? OptionalLong.of(Long.parseLong(line.group(1)) << 10) : OptionalLong.empty();
    }

    private static long ofOperatingSystem() {
        try {
            return ManagementFactory.getOperatingSystemMXBean()
                            instanceof com.sun.management.OperatingSystemMXBean system
                    ? system.getTotalMemorySize()
                    : 0;
        } catch (LinkageError | InternalError | RuntimeException unknown) {
            // The runtime may lack the module jdk.management, and some JDKs fail on unusual control groups.
            return 0;
        }
    }
}
