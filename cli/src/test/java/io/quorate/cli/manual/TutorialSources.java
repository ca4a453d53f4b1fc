package io.quorate.cli.manual;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of a reader of docs/tutorial.md, who saves and edits them as the page says. */
public final class TutorialSources {
    public static final ManualPage PAGE = ManualPage.of("docs/tutorial.md");
    public static final String LOCKS = "src/main/java/com/example/locks/Locks.java";
    public static final String CLIENT = "src/main/java/com/example/locks/Client.java";

    public static final String SECOND_VERSION = "## 7. Deploy a second version";
    public static final String THIRD_VERSION = "## 8. Let users take locks";

    private static final String SERVICE = "## 2. Write the service";
    private static final String TABLE = "    static final Table<";
    private static final String BUILD = "            .build();";
    private static final Pattern WEB_FILE = Pattern.compile("as `(web/[\\w.]+)`:\n\n```\\w+\n(.*?)```", Pattern.DOTALL);

    private TutorialSources() {}

    public static Map<String, String> firstVersion() throws IOException {
        List<String> blocks = PAGE.blocks(SERVICE, "java");
        return Map.of(LOCKS, blocks.get(0), CLIENT, blocks.get(1));
    }

    public static Map<String, String> secondVersion() throws IOException {
        Map<String, String> before = firstVersion();
        List<String> added = PAGE.blocks(SECOND_VERSION, "java");
        String locks = addAbove(BUILD, added.get(1), addAbove(TABLE, added.get(0) + "\n", before.get(LOCKS)));
        return Map.of(LOCKS, locks, CLIENT, addAbove("            default ->", added.get(2), before.get(CLIENT)));
    }

    public static Map<String, String> thirdVersion() throws IOException {
        Map<String, String> before = secondVersion();
        List<String> added = PAGE.blocks(THIRD_VERSION, "java");
        String locks = addImports(added.get(0), before.get(LOCKS));
        locks = addAbove(BUILD, added.get(2), addAbove(TABLE, added.get(1) + "\n", locks));
        locks = locks.replaceFirst(" *\\.timer\\(.*\n", added.get(3));
        locks = addAbove("    private static Lease acquire(", added.get(4) + "\n", locks);
        return Map.of(LOCKS, locks, CLIENT, before.get(CLIENT));
    }

    /** Returns the files of the page, the provider and the worker by their paths. */
    public static Map<String, String> web() throws IOException {
        return WEB_FILE.matcher(PAGE.text())
                .results()
                .collect(Collectors.toMap((MatchResult file) -> file.group(1), file -> file.group(2)));
    }

    private static String addAbove(String line, String added, String source) {
        return source.replace(line, added + line);
    }

    private static String addImports(String added, String source) {
        List<String> present =
                source.lines().filter(line -> line.startsWith("import ")).toList();
        String all = Stream.concat(present.stream(), added.lines()).sorted().collect(Collectors.joining("\n"));
        return source.replace(String.join("\n", present), all);
    }
}
