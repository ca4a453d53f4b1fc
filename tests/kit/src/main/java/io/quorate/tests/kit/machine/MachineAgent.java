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
 */
public final class MachineAgent implements ClassFileTransformer {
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
            out.putNextEntry(new JarEntry(ClassPatch.MACHINE + ".class"));
            Objects.requireNonNull(in, ClassPatch.MACHINE).transferTo(out);
        }
    }

    /** @param enumOrder {@code descending} to make the hash codes of enum constants fall with their ordinals, instead of rising */
    public static void premain(String enumOrder, Instrumentation jvm)
            throws ClassNotFoundException, UnmodifiableClassException {
        SimulatedMachine.orderEnums("descending".equals(enumOrder));
        jvm.redefineModule(
                Object.class.getModule(),
                Set.of(SimulatedMachine.class.getModule()),
                Map.of(),
                Map.of("java.lang", Set.of(SimulatedMachine.class.getModule())),
                Set.of(),
                Map.of());
        // The patch itself uses these classes, and the JVM does not transform a class that a transformer loads.
        Class.forName("java.util.ImmutableCollections").getNestMembers();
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
                ? new ClassPatch(name).applyTo(classFile).orElse(null)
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
}
