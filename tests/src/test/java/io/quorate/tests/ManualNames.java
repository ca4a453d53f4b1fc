package io.quorate.tests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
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
            Pattern.compile("(docs/(?!ARCHITECTURE|typescript)[\\w-]+|(examples/[\\w-]+/)?README)\\.md");

    /** On these pages, a single word of inline code is a key, an option or a value, and not a method. */
    private static final Pattern REFERENCE = Pattern.compile("docs/(MONITORING|cli|configuration|http-api)\\.md");

    private static final Pattern EXAMPLE = Pattern.compile("examples/[\\w-]+/src/.*\\.java");
    private static final Pattern CODE = Pattern.compile("(?s)```(\\w*)\n(.*?)```|`[^`]+`");

    /** Not a nested type of {@code Map}, and not the first word of an HTTP header. */
    private static final String TYPE = "(?<!\\bMap\\.)\\b[A-Z]\\w++(?!-[A-Z*])";

    /** Comments and strings, whose words are not names. */
    private static final Pattern PROSE = Pattern.compile("(?s)/\\*.*?\\*/|//[^\\n]*|\"[^\"\\n]*\"");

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
                    code.append(PROSE.matcher(Files.readString(file)).replaceAll(" "));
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
                .map(code -> (code.group(1) == null
                                ? code.group()
                                : PROSE.matcher(code.group()).replaceAll(" ")) + "\n")
                .collect(Collectors.joining());
    }

    static ManualNames of(String code) {
        Set<String> types = new HashSet<>(find(TYPE, code));
        // The programs declare types of their own and import those of other libraries, which may have the same names as
        // ours.
        types.removeAll(find("(?<=class |record |interface |enum )\\w+", code));
        find("import (?!static|io\\.quorate)[\\w.]+", code)
                .forEach(name -> types.remove(name.replaceFirst(".*\\.", "")));
        find("io\\.quorate\\.[a-z.]+[A-Z]\\w+", code).forEach(name -> types.add(name.replaceFirst(".*\\.", "")));
        return new ManualNames(
                types,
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
