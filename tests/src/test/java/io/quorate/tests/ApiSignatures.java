package io.quorate.tests;

import io.quorate.tests.ApiMarks.Mark;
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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.ClassFile;
import javassist.bytecode.MethodInfo;
import javassist.bytecode.SignatureAttribute;

/**
 * Writes and reads the API baseline: a jar with the signatures of the stable types and of every type that these signatures reach. It
 * stops at members that are marked internal. The jar has no method bodies and no private members.
 */
final class ApiSignatures {
    private static final Pattern OWN_TYPE = Pattern.compile("L(io/quorate/[\\w/$]+)");
    private static final int EXPORTED = AccessFlag.PUBLIC | AccessFlag.PROTECTED;
    private static final LocalDateTime FIXED_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    private ApiSignatures() {}

    /** Takes the root of a compiled release tree and the jar to write. */
    public static void main(String[] args) throws IOException {
        Path root = Path.of(args[0]);
        write(stableApi(compiledClasses(root), ApiMarks.read(root)), Path.of(args[1]));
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

    static Collection<ClassFile> stableApi(Map<String, ClassFile> classes, ApiMarks marks) {
        Deque<ClassFile> pending = new ArrayDeque<>();
        classes.values().stream()
                .filter(type -> isExported(type) && isStable(type.getName(), marks))
                .forEach(pending::add);
        Map<String, ClassFile> api = new TreeMap<>();
        while (!pending.isEmpty()) {
            ClassFile type = pending.remove();
            if (api.putIfAbsent(type.getName(), type) == null) {
                strip(type);
                Set<String> unreached = removeInternalMembers(type, marks);
                Stream.concat(
                                typesInSignatures(type).filter(name -> !unreached.contains(name)),
                                nestedTypes(type, classes))
                        .filter(classes::containsKey)
                        .map(classes::get)
                        .forEach(pending::add);
            }
        }
        return api.values();
    }

    /** A nested type is not found here, but through the type that encloses it. */
    private static boolean isStable(String name, ApiMarks marks) {
        int dot = name.lastIndexOf('.');
        return !name.contains("$")
                && marks.of(name.substring(0, dot), name.substring(dot + 1)).orElse(Mark.INTERNAL) == Mark.STABLE;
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

    /**
     * Returns the types that the internal members name, as the constructors of a record do too. An abstract member stays, because it
     * would otherwise count as a new method that users must implement.
     */
    private static Set<String> removeInternalMembers(ClassFile type, ApiMarks marks) {
        List<MethodInfo> internal = type.getMethods().stream()
                .filter(method -> marks.isInternal(type.getName(), method.getName()))
                .toList();
        type.getMethods()
                .removeIf(method -> internal.contains(method) && (method.getAccessFlags() & AccessFlag.ABSTRACT) == 0);
        return internal.stream().flatMap(ApiSignatures::typesInSignature).collect(Collectors.toSet());
    }

    private static Stream<String> typesInSignatures(ClassFile type) {
        List<String> names = new ArrayList<>(Arrays.asList(type.getInterfaces()));
        names.add(type.getSuperclass());
        StringBuilder signatures = new StringBuilder(generic(type.getAttribute(SignatureAttribute.tag)));
        type.getFields().forEach(field -> signatures
                .append(field.getDescriptor())
                .append(generic(field.getAttribute(SignatureAttribute.tag))));
        ownTypes(signatures).forEach(names::add);
        return Stream.concat(names.stream(), type.getMethods().stream().flatMap(ApiSignatures::typesInSignature));
    }

    private static Stream<String> typesInSignature(MethodInfo method) {
        return Stream.concat(
                ownTypes(method.getDescriptor() + generic(method.getAttribute(SignatureAttribute.tag))),
                Stream.ofNullable(method.getExceptionsAttribute())
                        .flatMap(thrown -> Stream.of(thrown.getExceptions())));
    }

    private static Stream<String> ownTypes(CharSequence signatures) {
        return OWN_TYPE.matcher(signatures).results().map(match -> match.group(1)
                .replace('/', '.'));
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
