package io.quorate.cli.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds dead relative links in Markdown files. It uses only the JDK, so that {@code .ci/demo} can run it as a source file. */
final class MarkdownLinks {
    private static final Pattern FENCED = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern CODE_SPAN = Pattern.compile("`[^`\\n]*`");
    /** The target of an inline link, an image or a link reference definition. */
    private static final Pattern TARGET = Pattern.compile("(?m)(?:\\]\\(|^\\[[^\\]^]+\\]: +)([^)\\s]+)");

    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.*?) *$");
    private static final Pattern SCHEME = Pattern.compile("[a-z][a-z0-9+.-]*:.*");

    private MarkdownLinks() {}

    /** Fails if a page below the directory in the first argument has a dead link. */
    public static void main(String[] args) throws IOException {
        List<String> broken = brokenBelow(Path.of(args[0]));
        if (!broken.isEmpty()) {
            throw new IllegalStateException("dead links:\n" + String.join("\n", broken));
        }
    }

    static List<String> brokenBelow(Path directory) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pagesBelow(directory)) {
            brokenLinks(page).forEach(link -> broken.add(page + ": " + link));
        }
        return broken;
    }

    /** Does not enter build directories, in which other tests create and delete files at the same time. */
    static List<Path> pagesBelow(Path directory) throws IOException {
        List<Path> pages = new ArrayList<>();
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.toList()) {
                String name = child.getFileName().toString();
                if (Files.isDirectory(child) && !name.matches("target|\\.git|node_modules")) {
                    pages.addAll(pagesBelow(child));
                } else if (name.endsWith(".md")) {
                    pages.add(child);
                }
            }
        }
        return pages;
    }

    static List<String> brokenLinks(Path page) throws IOException {
        List<String> broken = new ArrayList<>();
        String text = CODE_SPAN.matcher(prose(page)).replaceAll("");
        for (MatchResult link : TARGET.matcher(text).results().toList()) {
            if (!SCHEME.matcher(link.group(1)).matches() && !resolves(page, link.group(1))) {
                broken.add(link.group(1));
            }
        }
        return broken;
    }

    private static boolean resolves(Path page, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        if (parts.length == 1 || !target.toString().endsWith(".md")) {
            return Files.exists(target);
        }
        return Files.exists(target) && anchors(target).contains(parts[1]);
    }

    /** As GitHub derives them: lower case, without punctuation, dashes for spaces, and numbered when repeated. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        for (MatchResult heading : HEADING.matcher(prose(page)).results().toList()) {
            String base = heading.group(1)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("\\]\\([^)]*\\)|[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-');
            String anchor = base;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = base + "-" + repeat;
            }
        }
        return anchors;
    }

    private static String prose(Path page) throws IOException {
        return FENCED.matcher(Files.readString(page)).replaceAll("");
    }
}
