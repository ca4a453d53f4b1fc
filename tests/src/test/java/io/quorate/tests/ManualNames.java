package io.quorate.tests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The simple names in the code of the README, the guides and the examples. A member's name is not tied to its type, so a name that the
 * manual shows for one type counts for all.
 */
record ManualNames(Set<String> types, Set<String> members, Set<String> constructed) {
    private static final Pattern PAGE =
            Pattern.compile("(docs/(?!ARCHITECTURE)[\\w-]+|(examples/[\\w-]+/)?README)\\.md");

    /** On these pages, a single word of inline code is a key, an option or a value, and not a method. */
    private static final Pattern REFERENCE = Pattern.compile("docs/(MONITORING|cli|configuration|http-api)\\.md");

    private static final Pattern EXAMPLE = Pattern.compile("examples/[\\w-]+/src/.*\\.java");
    private static final Pattern CODE = Pattern.compile("(?s)```(\\w*)\n(.*?)```|`[^`]+`");

    /** Reads the manual of a source tree. */
    static ManualNames read(Path root) throws IOException {
        StringBuilder code = new StringBuilder();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                String name = root.relativize(file).toString();
                if (PAGE.matcher(name).matches()) {
                    String java = javaIn(Files.readString(file));
                    code.append(REFERENCE.matcher(name).matches() ? java.replace('`', ' ') : java);
                } else if (EXAMPLE.matcher(name).matches()) {
                    code.append(Files.readString(file));
                }
            }
        }
        return of(code.toString());
    }

    /** Returns the Java blocks and the inline code of a page. */
    private static String javaIn(String page) {
        return CODE.matcher(page)
                .results()
                .filter(code -> code.group(1) == null || code.group(1).equals("java"))
                .map(code -> code.group() + "\n")
                .collect(Collectors.joining());
    }

    static ManualNames of(String code) {
        return new ManualNames(
                find("\\b[A-Z]\\w+", code),
                find("\\w+(?=\\()|(?<=[.:])\\w+|(?<=`)\\w+(?=`)", code),
                find("(?<=new |extends )[\\w.]+|\\w+(?=::new)", code).stream()
                        .map(name -> name.substring(name.lastIndexOf('.') + 1))
                        .collect(Collectors.toSet()));
    }

    private static Set<String> find(String pattern, String code) {
        return Pattern.compile(pattern)
                .matcher(code)
                .results()
                .map(match -> match.group())
                .collect(Collectors.toSet());
    }
}
