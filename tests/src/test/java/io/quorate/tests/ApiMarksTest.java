package io.quorate.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.junit.ArchTest;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The types marked {@link Stable} are those that the manual shows or needs, and they can be used without any others. */
class ApiMarksTest {
    // ArchitectureTest runs the @ArchTest methods, because importing all classes is slow.

    private static final int MAX_STABLE_TYPES = 200;
    private static final Path ROOT = Path.of("..");

    /** What stable types show although it is not stable, as a pattern over simple names of our own types, and why they may. */
    private static final Map<String, String> REASONS = Map.of(
            "QuorateMetrics shows io.micrometer.*", "it is a binder of Micrometer",
            "NodeBuilder shows io.opentelemetry.api.OpenTelemetry",
                    "it takes the program's instance, as instrumented libraries do",
            "QuorateCluster shows org.junit.jupiter.api.extension.*", "it is an extension of JUnit",
            "(QuorateStateMachine|Answer) shows org.apache.ratis.*", "it is for programs that run Ratis themselves",
            "ClientConfig shows org.apache.ratis.grpc.GrpcTlsConfig", "it takes certificates from key managers, too");

    @ArchTest
    static void onlyAFewPublicTopLevelTypesAreStable(JavaClasses classes) {
        assertThat(marked(classes))
                .hasSizeBetween(1, MAX_STABLE_TYPES)
                .allMatch(type -> type.isTopLevelClass() && isOpen(type.getModifiers()), "is public and top-level");
    }

    @ArchTest
    static void theManualShowsOnlyStableTypes(JavaClasses classes) throws IOException {
        Set<String> shown = new TreeSet<>(ManualNames.read(ROOT).types());
        classes.stream()
                .filter(ApiMarksTest::isStable)
                .map(JavaClass::getSimpleName)
                .forEach(shown::remove);
        assertThat(classes.stream()
                        .filter(type -> type.isTopLevelClass() && isOpen(type.getModifiers()))
                        .filter(type -> shown.contains(type.getSimpleName()) && !type.isAnnotation())
                        .map(JavaClass::getName))
                .as("internal types that the manual or an example names")
                .isEmpty();
    }

    @ArchTest
    static void theTypesOfTheLastReleaseAreStillStable(JavaClasses classes) throws IOException {
        assertThat(ApiSignatures.classNames(ApiCompatibilityTest.BASELINE))
                .filteredOn(name -> !classes.contain(name) || !isStable(classes.get(name)))
                .isEmpty();
    }

    @ArchTest
    static void eachStableTypeIsShownOrNeeded(JavaClasses classes) throws IOException {
        Set<String> shown = ManualNames.read(ROOT).types();
        List<String> released = ApiSignatures.classNames(ApiCompatibilityTest.BASELINE);
        Deque<JavaClass> pending = marked(classes).stream()
                .filter(type -> shown.contains(type.getSimpleName()) || released.contains(type.getName()))
                .collect(Collectors.toCollection(ArrayDeque::new));
        Map<JavaClass, List<JavaClass>> withNested =
                classes.stream().filter(ApiMarksTest::isStable).collect(Collectors.groupingBy(ApiMarksTest::topLevel));
        Set<JavaClass> needed = new HashSet<>();
        while (!pending.isEmpty()) {
            JavaClass type = topLevel(pending.remove());
            if (needed.add(type)) {
                withNested.getOrDefault(type, List.of()).stream()
                        .flatMap(ApiMarksTest::exposed)
                        .forEach(pending::add);
            }
        }
        assertThat(marked(classes))
                .filteredOn(type -> !needed.contains(type))
                .as("stable types that neither this manual nor the last release's shows or needs")
                .isEmpty();
    }

    @ArchTest
    static void theOverviewRecommendsOnlyStableTypes(JavaClasses classes) throws IOException {
        assertThat(Pattern.compile("io\\.quorate\\.[a-z.]+[A-Z]\\w+")
                        .matcher(Files.readString(ROOT.resolve("config/javadoc/overview.html")))
                        .results())
                .isNotEmpty()
                .allSatisfy(name -> assertThat(isStable(classes.get(name.group())))
                        .as(name.group())
                        .isTrue());
    }

    @ArchTest
    static void whatIsStableShowsNothingThatIsNot(JavaClasses classes) {
        Set<String> shown = new TreeSet<>();
        classes.stream()
                .filter(ApiMarksTest::isStable)
                .forEach(type -> exposed(type)
                        .filter(other -> !mayBeShown(other))
                        .forEach(other -> shown.add(type.getSimpleName() + " shows " + other.getName())));
        assertThat(REASONS.keySet())
                .as("reasons for what is not shown any more")
                .allMatch(pattern -> shown.stream().anyMatch(finding -> finding.matches(pattern)));
        shown.removeIf(finding -> REASONS.keySet().stream().anyMatch(finding::matches));
        assertThat(shown)
                .as("members that need @Internal, or types that need @Stable")
                .isEmpty();
    }

    /** Tables are an application like a user's, except that they offer the node inspections and messages between shards, and pass traces on. */
    @ArchTest
    static void tablesReachTheNodeOnlyThroughTheStableApiAndTwoHooks(JavaClasses classes) {
        assertThat(classes.stream()
                        .filter(type -> type.getPackageName().startsWith("io.quorate.tables"))
                        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                        .map(use -> topLevel(use.getTargetClass().getBaseComponentType()))
                        .filter(used -> used.getPackageName().startsWith("io.quorate.statemachine") && !isStable(used))
                        .map(JavaClass::getSimpleName)
                        .distinct())
                .containsOnly(
                        "CallerNames",
                        "CallerQuery",
                        "CursorKeySource",
                        "Inspectable",
                        "MessageSender",
                        "NamedRequests",
                        "Permission",
                        "QueryWatch",
                        "RequestObserver",
                        "SealsCursors",
                        "StoredText",
                        "Tracing");
    }

    /** In a subclass, an inherited member type hides the user's own type of that name, and any imported one. */
    @ArchTest
    static void anApplicationOfTablesInheritsNoFurtherTypeNames(JavaClasses classes) {
        assertThat(classes.get("io.quorate.tables.TableApplication").getAllRawInterfaces().stream()
                        .flatMap(type -> Stream.of(type.reflect().getClasses()))
                        .map(Class::getSimpleName))
                .containsOnly("Backlog", "Courier", "MessageCounts", "Network", "Report", "UndeliveredQueue");
    }

    private static List<JavaClass> marked(JavaClasses classes) {
        return classes.stream()
                .filter(type -> type.isAnnotatedWith(Stable.class))
                .toList();
    }

    private static JavaClass topLevel(JavaClass type) {
        return type.getEnclosingClass().map(ApiMarksTest::topLevel).orElse(type);
    }

    private static boolean isStable(JavaClass type) {
        return isOpen(type.getModifiers())
                && !type.isAnnotatedWith(Internal.class)
                && type.getEnclosingClass()
                        .map(ApiMarksTest::isStable)
                        .orElseGet(() -> type.isAnnotatedWith(Stable.class));
    }

    private static boolean isOurs(JavaClass type) {
        return type.getPackageName().startsWith("io.quorate.");
    }

    /** Types of the JDK, of the libraries that the design names as given, and our own stable ones. */
    private static boolean mayBeShown(JavaClass type) {
        return isStable(type)
                || Stream.of("java.", "javax.security.", "com.codahale.metrics")
                        .anyMatch(type.getPackageName()::startsWith);
    }

    /** A class may have an internal supertype, through which Quorate calls it; its users need not name that type. */
    private static Stream<JavaClass> exposed(JavaClass type) {
        boolean hasInternalComponent = type.isRecord()
                && type.getFields().stream()
                        .anyMatch(field -> field.isAnnotatedWith(Internal.class)
                                && !field.getModifiers().contains(JavaModifier.STATIC));
        Stream<JavaType> ofMethods = type.getCodeUnits().stream()
                .filter(unit -> isStable(unit) && !(unit.isConstructor() && hasInternalComponent))
                .flatMap(ApiMarksTest::ofUnit);
        Stream<JavaType> ofFields =
                type.getFields().stream().filter(ApiMarksTest::isStable).map(JavaField::getType);
        Stream<JavaType> above = Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream())
                .filter(parent -> type.isInterface() || !isOurs(parent.toErasure()) || isStable(parent.toErasure()));
        return Stream.of(ofMethods, ofFields, above)
                .flatMap(types -> types)
                .flatMap(shown -> shown.getAllInvolvedRawTypes().stream())
                .map(JavaClass::getBaseComponentType)
                .filter(shown -> !shown.isPrimitive())
                .distinct();
    }

    private static boolean isStable(JavaMember member) {
        return isOpen(member.getModifiers())
                && !member.getModifiers().contains(JavaModifier.SYNTHETIC)
                && !member.isAnnotatedWith(Internal.class);
    }

    private static Stream<JavaType> ofUnit(JavaCodeUnit unit) {
        Stream<JavaType> thrown = unit.getThrowsClause().getTypes().stream().map(JavaType.class::cast);
        return Stream.of(Stream.of(unit.getReturnType()), unit.getParameterTypes().stream(), thrown)
                .flatMap(types -> types);
    }

    private static boolean isOpen(Set<JavaModifier> modifiers) {
        return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
    }
}
