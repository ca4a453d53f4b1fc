package io.quorate.tests;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import javassist.CannotCompileException;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.AnnotationsAttribute;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.ClassFile;
import javassist.bytecode.FieldInfo;
import javassist.bytecode.MethodInfo;
import javassist.bytecode.SignatureAttribute;

/**
 * Writes and reads the API baseline: a jar with the signatures of the stable types that the manual shows, and of every type that their
 * documented members take or return. The jar has no method bodies, and no members that are private, deprecated or marked internal.
 */
final class ApiSignatures {
    private static final Pattern OWN_TYPE = Pattern.compile("L(io/quorate/[\\w/$]+)");
    private static final int EXPORTED = AccessFlag.PUBLIC | AccessFlag.PROTECTED;
    private static final Set<String> IMPLEMENTED_ONLY_BY_QUORATE = Set.of("HostedShard", "ReplicatedLog", "Directory");
    private static final LocalDateTime FIXED_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    private ApiSignatures() {}

    /** Takes the root of a compiled release tree and the jar to write. */
    public static void main(String[] args) throws IOException {
        Path root = Path.of(args[0]);
        write(stableApi(compiledClasses(root), ManualNames.read(root)), Path.of(args[1]));
    }

    private static Map<String, ClassFile> compiledClasses(Path root) throws IOException {
        Map<String, ClassFile> classes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(path -> path.toString().matches(".*/target/classes/.*\\.class"))
                    .toList()) {
                try (InputStream in = Files.newInputStream(file)) {
                    ClassFile type = parse(in);
                    classes.put(type.getName(), type);
                }
            }
        }
        return classes;
    }

    static Collection<ClassFile> stableApi(Map<String, ClassFile> classes, ManualNames manual) {
        Deque<ClassFile> pending = new ArrayDeque<>();
        classes.values().stream()
                .filter(type -> isMarked(type.getAttributes(), Stable.class) && isShown(type, manual))
                .forEach(pending::add);
        Map<String, ClassFile> api = new TreeMap<>();
        while (!pending.isEmpty()) {
            ClassFile type = pending.remove();
            if (api.putIfAbsent(type.getName(), type) == null) {
                Predicate<MethodInfo> promised = promisedMethods(type, manual);
                removeInternalMembers(type);
                removeInternalSupertypes(type, classes);
                strip(type);
                // An abstract method stays, because it would otherwise count as a new one that users must implement.
                type.getMethods().removeIf(method -> !promised.test(method) && !isAbstract(method));
                Stream.concat(
                                typesInSignatures(type, promised),
                                nestedTypes(type, classes).filter(name -> isShown(classes.get(name), manual)))
                        .filter(classes::containsKey)
                        .map(classes::get)
                        .filter(needed -> isStable(needed, classes))
                        .forEach(pending::add);
            }
        }
        return api.values();
    }

    private static boolean isShown(ClassFile type, ManualNames manual) {
        return manual.types().contains(simpleName(type));
    }

    private static String simpleName(ClassFile type) {
        return type.getName().replaceFirst(".*[.$]", "");
    }

    private static boolean isAbstract(MethodInfo method) {
        return (method.getAccessFlags() & AccessFlag.ABSTRACT) != 0;
    }

    /** Besides what the manual names, users need a type's factories, a record's components, and the asynchronous form of a method. */
    private static Predicate<MethodInfo> promisedMethods(ClassFile type, ManualNames manual) {
        Set<String> components = type.getFields().stream()
                .filter(field -> isRecord(type))
                .map(FieldInfo::getName)
                .collect(Collectors.toSet());
        String returnsItself = ")L" + type.getName().replace('.', '/') + ";";
        return method -> {
            if (method.getAttribute("Deprecated") != null) {
                return false;
            }
            if (method.isConstructor()) {
                return manual.constructed().contains(simpleName(type));
            }
            String name = method.getName();
            boolean factory = ((method.getAccessFlags() & AccessFlag.STATIC) != 0 || name.startsWith("with"))
                    && method.getDescriptor().endsWith(returnsItself);
            return factory || components.contains(name) || manual.members().contains(name.replaceFirst("Async$", ""));
        };
    }

    /** Removes the supertypes through which only Quorate calls a class. */
    private static void removeInternalSupertypes(ClassFile type, Map<String, ClassFile> classes) {
        Predicate<String> internal = name -> classes.containsKey(name) && !isStable(classes.get(name), classes);
        if (internal.test(type.getSuperclass())
                || Stream.of(type.getInterfaces()).anyMatch(internal)) {
            type.removeAttribute(SignatureAttribute.tag);
        }
        type.setInterfaces(
                Stream.of(type.getInterfaces()).filter(internal.negate()).toArray(String[]::new));
        while (internal.test(type.getSuperclass())) {
            try {
                type.setSuperclass(classes.get(type.getSuperclass()).getSuperclass());
            } catch (CannotCompileException e) {
                throw new IllegalStateException("cannot replace the superclass of " + type.getName(), e);
            }
        }
    }

    /** An abstract method stays if users implement its type, because they must then implement that method, too. */
    static void removeInternalMembers(ClassFile type) {
        Set<String> internalComponents = type.getFields().stream()
                .filter(field -> isRecord(type) && (field.getAccessFlags() & AccessFlag.STATIC) == 0)
                .filter(field -> isMarked(field.getAttributes(), Internal.class))
                .map(FieldInfo::getName)
                .collect(Collectors.toSet());
        boolean implementedByUsers = !IMPLEMENTED_ONLY_BY_QUORATE.contains(simpleName(type));
        type.getFields().removeIf(field -> isMarked(field.getAttributes(), Internal.class));
        type.getMethods()
                .removeIf(method ->
                        isMarked(method.getAttributes(), Internal.class) && !(isAbstract(method) && implementedByUsers)
                                || method.isConstructor() && !internalComponents.isEmpty());
    }

    private static boolean isRecord(ClassFile type) {
        return type.getSuperclass().equals(Record.class.getName());
    }

    private static boolean isStable(ClassFile type, Map<String, ClassFile> classes) {
        int nested = type.getName().lastIndexOf('$');
        return nested < 0
                ? isMarked(type.getAttributes(), Stable.class)
                : !isMarked(type.getAttributes(), Internal.class)
                        && isStable(classes.get(type.getName().substring(0, nested)), classes);
    }

    private static boolean isMarked(List<AttributeInfo> attributes, Class<?> mark) {
        return attributes.stream()
                .anyMatch(attribute -> attribute instanceof AnnotationsAttribute annotations
                        && annotations.getAnnotation(mark.getName()) != null);
    }

    private static boolean isExported(ClassFile type) {
        return (type.getAccessFlags() & EXPORTED) != 0;
    }

    private static Stream<String> nestedTypes(ClassFile type, Map<String, ClassFile> classes) {
        Pattern nested = Pattern.compile(Pattern.quote(type.getName()) + "\\$[A-Z]\\w*");
        return classes.keySet().stream()
                .filter(name -> isExported(type) && nested.matcher(name).matches() && isExported(classes.get(name)));
    }

    private static void strip(ClassFile type) {
        type.getFields().removeIf(field -> (field.getAccessFlags() & EXPORTED) == 0);
        type.getMethods().removeIf(method -> (method.getAccessFlags() & EXPORTED) == 0);
        type.getMethods().forEach(MethodInfo::removeCodeAttribute);
        type.removeAttribute("BootstrapMethods");
        type.removeAttribute("Record");
        type.removeAttribute("PermittedSubclasses");
        type.compact();
    }

    private static Stream<String> typesInSignatures(ClassFile type, Predicate<MethodInfo> promised) {
        List<String> names = new ArrayList<>(Arrays.asList(type.getInterfaces()));
        names.add(type.getSuperclass());
        StringBuilder signatures = new StringBuilder(generic(type.getAttribute(SignatureAttribute.tag)));
        type.getFields()
                .forEach(field -> signatures
                        .append(field.getDescriptor())
                        .append(generic(field.getAttribute(SignatureAttribute.tag))));
        ownTypes(signatures).forEach(names::add);
        return Stream.concat(
                names.stream(), type.getMethods().stream().filter(promised).flatMap(ApiSignatures::typesInSignature));
    }

    private static Stream<String> typesInSignature(MethodInfo method) {
        return Stream.concat(
                ownTypes(method.getDescriptor() + generic(method.getAttribute(SignatureAttribute.tag))),
                Stream.ofNullable(method.getExceptionsAttribute())
                        .flatMap(thrown -> Stream.of(thrown.getExceptions())));
    }

    private static Stream<String> ownTypes(CharSequence signatures) {
        return OWN_TYPE.matcher(signatures)
                .results()
                .map(match -> match.group(1).replace('/', '.'));
    }

    private static String generic(AttributeInfo attribute) {
        return attribute instanceof SignatureAttribute signature ? signature.getSignature() : "";
    }

    static ClassFile parse(InputStream in) throws IOException {
        return new ClassFile(new DataInputStream(in));
    }

    static String entryName(String className) {
        return className.replace('.', '/') + ".class";
    }

    static List<String> classNames(Path jar) throws IOException {
        List<String> names = new ArrayList<>();
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(jar))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                names.add(entry.getName().replaceFirst("\\.class$", "").replace('/', '.'));
            }
        }
        return names;
    }

    static void write(Collection<ClassFile> classes, Path jar) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (ClassFile type : classes) {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                type.write(new DataOutputStream(bytes));
                ZipEntry entry = new ZipEntry(entryName(type.getName()));
                entry.setTimeLocal(FIXED_TIME);
                out.putNextEntry(entry);
                bytes.writeTo(out);
            }
        }
    }
}
