package io.quorate.tests.kit.machine;

import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * The Java agent that makes classes ask {@link SimulatedMachine} in place of the real machine. It changes the application, its libraries,
 * and the few classes of the JDK through which they reach a clock or a default. A member that a JDK does not have is left alone.
 *
 * <p>It runs while classes are being loaded, so it uses neither lambdas nor the operator {@code +} on strings, which load more classes.
 */
public final class MachineAgent implements ClassFileTransformer {
    private static final String MACHINE = "io/quorate/tests/kit/machine/SimulatedMachine";

    /** The beginnings of the names of the JDK's classes that are changed. */
    private static final List<String> JDK_CLASSES = List.of(
            "java/time/Clock",
            "java/util/Date",
            "java/util/GregorianCalendar",
            "java/util/ImmutableCollections$",
            "java/nio/charset/Charset",
            "sun/util/locale/provider/CalendarProviderImpl");

    /** Quorate's locks and files keep the real clock. */
    private static final List<String> UNCHANGED =
            List.of("io/quorate/statemachine/store/own/", "io/quorate/wal/", "io/quorate/tests/kit/machine/");

    /** Static members by owner, which {@link SimulatedMachine} has under the same name and type. */
    private static final Map<String, Set<String>> REDIRECTED = Map.of(
            "java/lang/System", Set.of("currentTimeMillis", "nanoTime"),
            "jdk/internal/misc/VM", Set.of("getNanoTimeAdjustment"),
            "java/lang/Math", Set.of("random"),
            "java/lang/StrictMath", Set.of("random"),
            "java/util/UUID", Set.of("randomUUID"),
            "java/util/concurrent/ThreadLocalRandom", Set.of("current"),
            "java/net/InetAddress", Set.of("getLocalHost"),
            "java/util/ImmutableCollections", Set.of("SALT32L", "REVERSE"));

    private static final Map<String, String> CONSTRUCTED = Map.of(
            "java/util/Random", "newRandom",
            "java/util/SplittableRandom", "newSplittableRandom",
            "java/security/SecureRandom", "newSecureRandom");

    private MachineAgent() {}

    /** Writes the jar for {@code -javaagent}. It puts {@link SimulatedMachine} on the boot class path, where the JDK's classes see it. */
    public static void writeJar(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.putValue("Premain-Class", MachineAgent.class.getName());
        attributes.putValue("Can-Retransform-Classes", "true");
        attributes.putValue("Boot-Class-Path", jar.getFileName().toString());
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream in = MachineAgent.class.getResourceAsStream("SimulatedMachine.class")) {
            out.putNextEntry(new JarEntry(MACHINE.concat(".class")));
            Objects.requireNonNull(in, MACHINE).transferTo(out);
        }
    }

    /** @param enumOrder {@code descending} to make the hash codes of enum constants fall with their ordinals, instead of rising */
    public static void premain(String enumOrder, Instrumentation jvm) throws UnmodifiableClassException {
        SimulatedMachine.orderEnums("descending".equals(enumOrder));
        jvm.redefineModule(
                Object.class.getModule(),
                Set.of(SimulatedMachine.class.getModule()),
                Map.of(),
                Map.of("java.lang", Set.of(SimulatedMachine.class.getModule())),
                Set.of(),
                Map.of());
        // Using the patch once loads its classes, which must not happen in the middle of a transformation.
        try (InputStream in = MachineAgent.class.getResourceAsStream("MachineAgent.class")) {
            patch("", in.readAllBytes());
        } catch (IOException e) {
            throw new IllegalStateException("cannot read the agent's own class", e);
        }
        jvm.addTransformer(new MachineAgent(), true);
        List<Class<?>> loaded = new ArrayList<>();
        for (Class<?> type : jvm.getAllLoadedClasses()) {
            if (jvm.isModifiableClass(type) && isChangedInJdk(type.getName().replace('.', '/'))) {
                loaded.add(type);
            }
        }
        jvm.retransformClasses(loaded.toArray(new Class<?>[0]));
    }

    /** Returns null for a class that stays as it is, as the interface demands. */
    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] classFile) {
        boolean ofJdk = loader == null || loader == ClassLoader.getPlatformClassLoader();
        return name != null && (ofJdk ? isChangedInJdk(name) : !startsWithAny(name, UNCHANGED))
                ? patch(name, classFile)
                : null;
    }

    private static boolean isChangedInJdk(String name) {
        return name.equals("java/lang/Enum") || name.equals("java/lang/System") || startsWithAny(name, JDK_CLASSES);
    }

    private static boolean startsWithAny(String name, List<String> beginnings) {
        for (int i = 0; i < beginnings.size(); i++) {
            if (name.startsWith(beginnings.get(i))) {
                return true;
            }
        }
        return false;
    }

    private static byte[] patch(String name, byte[] classFile) {
        ClassPatch patch = new ClassPatch(classFile);
        for (ClassPatch.Member member : patch.members()) {
            if (isRedirected(name, member)) {
                patch.redirect(member, MACHINE);
            } else if (CONSTRUCTED.containsKey(member.owner()) && is(member, "<init>", "()V")) {
                patch.replaceConstruction(member, MACHINE, CONSTRUCTED.get(member.owner()));
            } else if (name.equals("java/lang/Enum") && is(member, "hashCode", "()I")) {
                patch.replaceInheritedHash(member, MACHINE, "identityHashCode");
            } else if (name.equals("java/lang/Enum") && is(member, "hash", "I")) {
                patch.replaceReadsByZero(member); // From Java 21 on, this cache would hide every use but the first.
            }
        }
        return patch.patched().orElse(null);
    }

    private static boolean isRedirected(String name, ClassPatch.Member member) {
        return switch (name) {
            case "java/lang/System" -> is(member, "lineSeparator", "Ljava/lang/String;");
            case "java/nio/charset/Charset" -> is(member, "defaultCharset", "Ljava/nio/charset/Charset;");
            case "java/lang/Enum" -> member.name().equals("identityHashCode");
            default ->
                REDIRECTED.getOrDefault(member.owner(), Set.of()).contains(member.name())
                        || member.owner().equals("java/util/Collections")
                                && is(member, "shuffle", "(Ljava/util/List;)V");
        };
    }

    private static boolean is(ClassPatch.Member member, String name, String descriptor) {
        return member.name().equals(name) && member.descriptor().equals(descriptor);
    }
}
