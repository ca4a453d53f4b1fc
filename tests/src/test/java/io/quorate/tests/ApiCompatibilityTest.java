package io.quorate.tests;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiMethod;
import japicmp.model.JApiParameter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.ClassFile;
import javassist.bytecode.DuplicateMemberException;
import javassist.bytecode.MethodInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that follow the manual of the last release still compile and link. {@link ApiSignatures} wrote the baseline. */
class ApiCompatibilityTest {
    static final Path BASELINE = Path.of("src/test/api/f9362398.jar");
    private static final String BYTES = "io.quorate.wal.log.Bytes";
    private static final String APPLICATION = "io.quorate.statemachine.app.Application";
    private static final String TABLE_CLIENT = "io.quorate.tables.TableClient";
    private static final String QUERY_RESULT = "io.quorate.statemachine.host.QueryResult";

    @TempDir
    Path directory;

    @Test
    void theStableApiHasNoBreakSinceTheRelease() throws IOException {
        assertThat(breaks(currentClasses()))
                .as("changes that break programs written for the last release")
                .isEmpty();
    }

    @Test
    void plantedBreaksAreFoundAndAnAdditionIsNotOne() throws IOException, DuplicateMemberException {
        Map<String, ClassFile> classes = currentClasses();
        classes.get(BYTES).getMethods().removeIf(method -> method.getName().equals("utf8"));
        addMethod(classes.get(BYTES), "harmless", AccessFlag.PUBLIC | AccessFlag.NATIVE);
        addMethod(classes.get(APPLICATION), "mustImplement", AccessFlag.PUBLIC | AccessFlag.ABSTRACT);
        // The manual does not name this type, but a documented method returns it.
        classes.remove(QUERY_RESULT);

        assertThat(breaks(classes))
                .contains(
                        BYTES + ".utf8(java.lang.String): METHOD_REMOVED",
                        APPLICATION + ".mustImplement(): METHOD_ADDED_TO_INTERFACE",
                        QUERY_RESULT + ": CLASS_REMOVED")
                .noneMatch(finding -> finding.contains("harmless"));
    }

    @Test
    void aNewBaselineHasOnlyWhatTheManualShowsAndWhatThatNeeds() throws IOException {
        Map<String, ClassFile> classes = currentClasses();
        ManualNames manual = ManualNames.of("TableClient.of(schema, router).call(request)");

        assertThat(ApiSignatures.stableApi(classes, manual))
                .extracting(ClassFile::getName)
                .contains(TABLE_CLIENT, "io.quorate.tables.Request")
                .doesNotContain("io.quorate.tables.Outbox", "io.quorate.statemachine.node.QuorateNode");
        assertThat(classes.get(TABLE_CLIENT).getMethods())
                .extracting(MethodInfo::getName)
                .contains("call", "callAsync")
                .doesNotContain("relay");
    }

    private static void addMethod(ClassFile type, String name, int flags) throws DuplicateMemberException {
        MethodInfo method = new MethodInfo(type.getConstPool(), name, "()V");
        method.setAccessFlags(flags);
        type.addMethod(method);
    }

    /** Returns this build's version of each baseline class that still exists. To mark a promised member internal is to remove it. */
    private static Map<String, ClassFile> currentClasses() throws IOException {
        Map<String, ClassFile> classes = new TreeMap<>();
        for (String name : ApiSignatures.classNames(BASELINE)) {
            try (InputStream in = ClassLoader.getSystemResourceAsStream(ApiSignatures.entryName(name))) {
                if (in != null) {
                    ClassFile type = ApiSignatures.parse(in);
                    ApiSignatures.removeInternalMembers(type);
                    classes.put(name, type);
                }
            }
        }
        return classes;
    }

    private List<String> breaks(Map<String, ClassFile> classes) throws IOException {
        Path current = directory.resolve("current.jar");
        ApiSignatures.write(classes.values(), current);
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setNoAnnotations(true);
        // With one common class path, the old classes would find their supertypes in the new build.
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(List.of(BASELINE.toString()));
        options.setNewClassPath(List.of(current.toString()));
        List<String> breaks = new ArrayList<>();
        new JarArchiveComparator(options)
                .compare(
                        new JApiCmpArchive(BASELINE.toFile(), "released"),
                        new JApiCmpArchive(current.toFile(), "current"))
                .forEach(type -> collect(type, breaks));
        return breaks;
    }

    private static void collect(JApiClass type, List<String> breaks) {
        String name = type.getFullyQualifiedName();
        collect(name, type, breaks);
        collect(name + " superclass", type.getSuperclass(), breaks);
        type.getInterfaces()
                .forEach(parent -> collect(name + " implements " + parent.getFullyQualifiedName(), parent, breaks));
        type.getFields().forEach(field -> collect(name + "." + field.getName(), field, breaks));
        type.getConstructors().forEach(constructor -> collect(name, constructor, breaks));
        type.getMethods().forEach(method -> {
            collect(name + "." + method.getName(), method, breaks);
            collect(name + "." + method.getName() + " return type", method.getReturnType(), breaks);
        });
    }

    private static void collect(String name, JApiBehavior behavior, List<String> breaks) {
        String signature = behavior.getParameters().stream()
                .map(JApiParameter::getType)
                .collect(Collectors.joining(", ", name + "(", ")"));
        collect(signature, (JApiCompatibility) behavior, breaks);
        behavior.getParameters().forEach(parameter -> collect(signature, parameter, breaks));
    }

    private static void collect(String name, JApiCompatibility element, List<String> breaks) {
        element.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .filter(change -> !isDefaultMethod(element, change.getType()))
                .filter(change -> !wasNotExtendable(element, change.getType()))
                .filter(change -> !isImplemented(element, change.getType()))
                .forEach(change -> breaks.add(name + ": " + change.getType()));
    }

    /** A concrete class implements all of its interfaces, although the comparison does not see the internal methods that do so. */
    private static boolean isImplemented(JApiCompatibility element, JApiCompatibilityChangeType change) {
        return change == JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE
                && element instanceof JApiClass type
                && (type.getNewClass().orElseThrow().getModifiers() & AccessFlag.ABSTRACT) == 0;
    }

    /** japicmp takes a class for extendable if the baseline has none of its constructors. */
    private static boolean wasNotExtendable(JApiCompatibility element, JApiCompatibilityChangeType change) {
        return change == JApiCompatibilityChangeType.CLASS_NOW_NOT_EXTENDABLE
                && element instanceof JApiClass type
                && type.getOldClass().orElseThrow().getDeclaredConstructors().length == 0;
    }

    /** japicmp reports a new default method as abstract if it overrides new ones, as it must where two parents both have a default. */
    private static boolean isDefaultMethod(JApiCompatibility element, JApiCompatibilityChangeType change) {
        return change == JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE
                && element instanceof JApiMethod method
                && method.getNewMethod()
                        .filter(added -> (added.getModifiers() & AccessFlag.ABSTRACT) == 0)
                        .isPresent();
    }
}
