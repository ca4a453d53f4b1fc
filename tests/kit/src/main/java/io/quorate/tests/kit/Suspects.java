package io.quorate.tests.kit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Guesses the cause of a difference from the calls in the application's class files, where no experiment could show it. It reads the
 * application's class and those of the same package that it reaches. A call alone is never a finding, since it may only serve a log.
 */
final class Suspects {
    private static final Map<HiddenInput, Pattern> CALLS = Map.of(
            HiddenInput.CLOCK,
            Pattern.compile(
                    "java/lang/System\\.(currentTimeMillis|nanoTime).*|java/time/\\w+\\.(now|system|instant|millis).*"
                            + "|java/util/Date\\.<init>\\(\\)V|java/util/Calendar\\.getInstance.*"
                            + "|java/lang/management/RuntimeMXBean\\.get(Uptime|StartTime).*"),
            HiddenInput.RANDOMNESS,
            Pattern.compile(
                    "java/lang/(Strict)?Math\\.random.*|java/util/UUID\\.randomUUID.*|java/.*Random\\.(<init>\\(\\)|current).*"
                            + "|java/util/Collections\\.shuffle\\(Ljava/util/List;\\)V|java/util/random/\\w+\\.(getDefault|of).*"
                            + "|java/security/SecureRandom\\.getInstance.*"),
            HiddenInput.THREADS,
            Pattern.compile(
                    "java/util/.*\\.(parallel|parallelStream|\\w+Async|submit|execute|invokeAll)\\(.*|java/lang/Thread\\.start.*"));

    private Suspects() {}

    /** Names a cause if the application has calls of one kind only. */
    static BrokenRule blame(BrokenRule broken, Class<?> application) {
        Map<HiddenInput, String> calls = callsOf(application);
        return calls.size() == 1 ? blame(broken, calls.keySet().iterator().next(), calls) : broken;
    }

    static boolean readsClock(Class<?> application) {
        return callsOf(application).containsKey(HiddenInput.CLOCK);
    }

    /** Does the same as {@link #blame(BrokenRule, Class)} after experiments have ruled out what the calling thread reads. */
    static BrokenRule blameThreads(BrokenRule broken, Class<?> application) {
        Map<HiddenInput, String> calls = callsOf(application);
        return calls.containsKey(HiddenInput.THREADS)
                ? blame(broken, HiddenInput.THREADS, calls)
                : blame(broken, application);
    }

    private static BrokenRule blame(BrokenRule broken, HiddenInput input, Map<HiddenInput, String> calls) {
        return broken.causedBy(input, ", probably, because " + calls.get(input));
    }

    private static Map<HiddenInput, String> callsOf(Class<?> application) {
        String folder = folderOf(application.getName().replace('.', '/'));
        Map<HiddenInput, String> calls = new EnumMap<>(HiddenInput.class);
        Deque<String> open = new ArrayDeque<>(List.of(application.getName().replace('.', '/')));
        Set<String> seen = new HashSet<>(open);
        while (!open.isEmpty()) {
            String type = open.remove();
            for (MemberRefEntry member : membersOf(type, application)) {
                String owner = member.owner().asInternalName();
                String name = owner + "." + member.name().stringValue();
                CALLS.forEach((input, pattern) -> {
                    if (pattern.matcher(name + member.type().stringValue()).matches()) {
                        calls.putIfAbsent(input, (type + " calls " + name).replace('/', '.'));
                    }
                });
                if (folderOf(owner).equals(folder) && seen.add(owner)) {
                    open.add(owner);
                }
            }
        }
        return calls;
    }

    private static String folderOf(String type) {
        return type.substring(0, type.lastIndexOf('/') + 1);
    }

    private static List<MemberRefEntry> membersOf(String type, Class<?> application) {
        try (InputStream in = application.getResourceAsStream("/" + type + ".class")) {
            List<MemberRefEntry> members = new ArrayList<>();
            if (in != null) {
                for (PoolEntry entry : ClassFile.of().parse(in.readAllBytes()).constantPool()) {
                    if (entry instanceof MemberRefEntry member) {
                        members.add(member);
                    }
                }
            }
            return members;
        } catch (IOException e) {
            throw new UncheckedIOException("reading the class " + type, e);
        }
    }
}
