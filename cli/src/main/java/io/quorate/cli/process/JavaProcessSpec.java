package io.quorate.cli.process;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * How to start one child JVM: the java that runs this process, with this process' class path and archive of classes, if it has one.
 *
 * @param name unique within a cluster; also the name in messages
 * @param mainClass fully qualified
 * @param jvmArgs options before the main class, for example {@code -Xmx512m}
 * @param args arguments of the main class
 * @param env variables added to the inherited environment
 * @param log file that standard output and standard error are appended to; its directory must exist
 * @param launcher command that replaces itself by the command line that follows it, such as {@code nice -n 10}; empty for none
 */
public record JavaProcessSpec(
        String name,
        String mainClass,
        List<String> jvmArgs,
        List<String> args,
        Map<String, String> env,
        Path log,
        List<String> launcher)
        implements ProcessSpec {
    private static final String ARCHIVE = "-XX:SharedArchiveFile=";
    private static final String AOT_CACHE = "-XX:AOTCache=";

    /** The launcher's options against warnings about RocksDB and Netty. An AOT cache fits only a JVM with the same ones. */
    private static final List<String> ACCESS =
            List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");

    /** Quorate replaces final fields of Ratis. Java 26 warns of that without this option, which Java 25 does not know. */
    private static final List<String> FINAL_FIELDS =
            Runtime.version().feature() < 26 ? List.of() : List.of("--enable-final-field-mutation=ALL-UNNAMED");

    /** The user's log options are left out: a child would replace their files. */
    private static final List<String> INHERITED =
            List.of(ARCHIVE, AOT_CACHE, "-Xshare:", "-Xlog:disable", "-Xlog:all=error:stderr", "-Xlog:cds*=off");

    /** The JVM refuses to start with an AOT cache and one of these options, which a file of options might contain too. */
    private static final Pattern OWN_ARCHIVE =
            Pattern.compile("-Xshare:|SharedArchive|ArchiveClasses|ClassList|-XX:AOT|^@|VMOptionsFile=|-XX:Flags=");

    public JavaProcessSpec {
        if (name.isBlank()) {
            throw new IllegalArgumentException("a process needs a name");
        }
        if (mainClass.isBlank()) {
            throw new IllegalArgumentException("no main class for process " + name);
        }
        jvmArgs = List.copyOf(jvmArgs);
        args = List.copyOf(args);
        env = Map.copyOf(env);
        Objects.requireNonNull(log, "log");
        launcher = List.copyOf(launcher);
    }

    /** A process that java starts itself, without a launcher. */
    public JavaProcessSpec(
            String name, String mainClass, List<String> jvmArgs, List<String> args, Map<String, String> env, Path log) {
        this(name, mainClass, jvmArgs, args, env, log, List.of());
    }

    /** A process without options, arguments or added environment. */
    public static JavaProcessSpec of(String name, Class<?> mainClass, Path log) {
        return new JavaProcessSpec(name, mainClass.getName(), List.of(), List.of(), Map.of(), log);
    }

    /** The same with other JVM options. */
    public JavaProcessSpec withJvmArgs(List<String> newJvmArgs) {
        return new JavaProcessSpec(name, mainClass, newJvmArgs, args, env, log, launcher);
    }

    /** The same with other arguments. */
    public JavaProcessSpec withArgs(List<String> newArgs) {
        return new JavaProcessSpec(name, mainClass, jvmArgs, newArgs, env, log, launcher);
    }

    /** The same with other added environment variables. */
    public JavaProcessSpec withEnv(Map<String, String> newEnv) {
        return new JavaProcessSpec(name, mainClass, jvmArgs, args, newEnv, log, launcher);
    }

    /** The same behind another launcher. */
    public JavaProcessSpec withLauncher(List<String> newLauncher) {
        return new JavaProcessSpec(name, mainClass, jvmArgs, args, env, log, newLauncher);
    }

    /** The command line: the launcher, then the java executable. */
    public List<String> command() {
        List<String> command = new ArrayList<>(launcher);
        command.add(System.getProperty("java.home") + File.separator + "bin" + File.separator + "java");
        command.addAll(ACCESS);
        command.addAll(FINAL_FIELDS);
        command.addAll(inherited(ManagementFactory.getRuntimeMXBean().getInputArguments()));
        command.addAll(jvmArgs);
        command.add("-cp");
        command.add(System.getProperty("java.class.path"));
        command.add(mainClass);
        command.addAll(args);
        return List.copyOf(command);
    }

    /** Returns the parent's archive options that this process can use together with its own. */
    List<String> inherited(List<String> parentOptions) {
        boolean ownArchive = jvmArgs.stream().anyMatch(OWN_ARCHIVE.asPredicate());
        return archive(parentOptions).stream()
                .filter(option -> !(ownArchive && option.startsWith(AOT_CACHE)))
                .toList();
    }

    /** Of the options of a JVM, those by which it uses an archive of classes; none if it uses none. */
    static List<String> archive(List<String> options) {
        if (options.stream().noneMatch(option -> option.startsWith(ARCHIVE) || option.startsWith(AOT_CACHE))) {
            return List.of();
        }
        return options.stream()
                .filter(option -> INHERITED.stream().anyMatch(option::startsWith))
                .toList();
    }
}
