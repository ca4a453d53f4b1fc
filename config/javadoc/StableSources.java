import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Prepares the input of a module's published Javadoc: a copy of its stable types, in which each internal member has the tag {@code
 * hidden}. A filtering doclet would need the JDK's private classes. The profile {@code javadoc} runs this file.
 */
public final class StableSources {
    /** Without a description, javadoc would replace the comment of a record's member with one of its own. */
    private static final String HIDDEN = "/** Internal.\n * @hidden */ ";

    private static final String NO_API =
            """
            <!DOCTYPE html>
            <html lang="en"><head><title>Quorate</title></head>
            <body><p>This artifact has no stable types. The Javadoc of quorate-client has an overview of the API.</p></body></html>
            """;

    private final CompilationUnitTree unit;
    private final SourcePositions positions;
    private final NavigableMap<Long, String> insertions = new TreeMap<>();

    private StableSources(CompilationUnitTree unit, SourcePositions positions) {
        this.unit = unit;
        this.positions = positions;
    }

    /** Takes the module's sources, the directory for the copy, and the directory of the Javadoc. It empties the last two. */
    public static void main(String[] args) throws IOException {
        Path sources = Path.of(args[0]).toAbsolutePath();
        Path copy = Path.of(args[1]);
        Path javadoc = Path.of(args[2]);
        if (!Files.isDirectory(sources)) {
            return;
        }
        empty(copy);
        empty(javadoc);
        // Otherwise the plugin would take the deleted pages for current.
        Files.deleteIfExists(copy.resolveSibling("maven-javadoc-plugin-stale-data.txt"));
        // Maven Central requires a Javadoc jar of every module. If there are stable types, javadoc replaces this page.
        Files.writeString(javadoc.resolve("index.html"), NO_API);
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (Stream<Path> tree = Files.walk(sources);
                StandardJavaFileManager files =
                        compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
            List<Path> java = tree.filter(file -> file.toString().endsWith(".java")).toList();
            JavacTask task =
                    (JavacTask) compiler.getTask(null, files, null, null, null, files.getJavaFileObjectsFromPaths(java));
            for (CompilationUnitTree unit : task.parse()) {
                new StableSources(unit, Trees.instance(task).getSourcePositions())
                        .copyIfStable(files.asPath(unit.getSourceFile()), sources, copy);
            }
        }
    }

    private static void empty(Path directory) throws IOException {
        Files.createDirectories(directory);
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path file : tree.skip(1).sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void copyIfStable(Path file, Path sources, Path copy) throws IOException {
        for (Tree declaration : unit.getTypeDecls()) {
            if (declaration instanceof ClassTree type && has(type.getModifiers(), "Stable")) {
                hideInternalMembers(type);
                StringBuilder text = new StringBuilder(Files.readString(file));
                insertions.descendingMap().forEach((position, added) -> text.insert(position.intValue(), added));
                Path target = copy.resolve(sources.relativize(file));
                Files.createDirectories(target.getParent());
                Files.writeString(target, text);
                Path description = file.resolveSibling("package-info.java");
                if (Files.exists(description)) {
                    Files.write(target.resolveSibling("package-info.java"), Files.readAllBytes(description));
                }
            }
        }
    }

    private void hideInternalMembers(ClassTree type) {
        for (Tree member : type.getMembers()) {
            if (member instanceof ClassTree nested) {
                hideInternalMembers(nested);
            }
            if (isInternal(member) && !isComponent(type, member)) {
                hide(member);
            }
        }
        List<VariableTree> components = type.getMembers().stream()
                .filter(member -> isComponent(type, member) && isInternal(member))
                .map(VariableTree.class::cast)
                .toList();
        if (!components.isEmpty()) {
            hideConstructors(type);
            components.forEach(component -> hideAccessor(type, component));
        }
    }

    private void hideConstructors(ClassTree record) {
        long components =
                record.getMembers().stream().filter(member -> isComponent(record, member)).count();
        methods(record, "<init>").forEach(this::hide);
        if (methods(record, "<init>").noneMatch(method -> method.getParameters().size() == components)) {
            addHidden(record, "public " + record.getSimpleName() + " {}");
        }
    }

    private void hideAccessor(ClassTree record, VariableTree component) {
        String name = component.getName().toString();
        methods(record, name)
                .filter(method -> method.getParameters().isEmpty())
                .findAny()
                .ifPresentOrElse(
                        this::hide,
                        () -> addHidden(
                                record, "public " + component.getType() + " " + name + "() { return " + name + "; }"));
    }

    /** Of two comments before a member, javadoc reads only the second. */
    private void hide(Tree member) {
        insertions.put(positions.getStartPosition(unit, member), HIDDEN);
    }

    /** Declares a member that the compiler would generate, so that it can have the tag. */
    private void addHidden(ClassTree record, String member) {
        insertions.merge(positions.getEndPosition(unit, record) - 1, HIDDEN + member + "\n", String::concat);
    }

    private static Stream<MethodTree> methods(ClassTree type, String name) {
        return type.getMembers().stream()
                .filter(MethodTree.class::isInstance)
                .map(MethodTree.class::cast)
                .filter(method -> method.getName().contentEquals(name));
    }

    private static boolean isComponent(ClassTree type, Tree member) {
        return type.getKind() == Tree.Kind.RECORD
                && member instanceof VariableTree field
                && !field.getModifiers().getFlags().contains(Modifier.STATIC);
    }

    private static boolean isInternal(Tree member) {
        return member instanceof MethodTree method && has(method.getModifiers(), "Internal")
                || member instanceof VariableTree field && has(field.getModifiers(), "Internal")
                || member instanceof ClassTree type && has(type.getModifiers(), "Internal");
    }

    private static boolean has(ModifiersTree modifiers, String annotation) {
        return modifiers.getAnnotations().stream()
                .anyMatch(found -> found.getAnnotationType().toString().equals(annotation));
    }
}
