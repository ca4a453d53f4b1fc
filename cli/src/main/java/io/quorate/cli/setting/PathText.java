package io.quorate.cli.setting;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Expands a path as a shell would: a leading {@code ~}, {@code ${NAME}}, {@code ${NAME:-default}}, and {@code $NAME} at the start
 * of a file name.
 *
 * <p>A path that exists exactly as it is written is never expanded. A node whose data is in a directory that is really named
 * {@code ~} therefore keeps that data instead of formatting an empty directory elsewhere.
 */
public final class PathText {
    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\{([A-Za-z_]\\w*)(?::-([^{}]*))?}|(?<![^/])\\$([A-Za-z_]\\w*)");
    private static final Pattern OTHER_USERS_HOME = Pattern.compile("~[A-Za-z_][\\w.-]*/.*");

    private final Map<String, String> environment;
    private final Consumer<String> warnings;

    /**
     * Creates an expander.
     *
     * @param environment the variables; {@code HOME} is what {@code ~} stands for
     * @param warnings is told when a path is taken literally although it looks as if it would be expanded
     */
    public PathText(Map<String, String> environment, Consumer<String> warnings) {
        this.environment = Map.copyOf(environment);
        this.warnings = warnings;
    }

    /** Uses the environment and the log of this process. Without {@code HOME}, as under systemd, the account's home counts. */
    public static PathText ofProcess() {
        Map<String, String> environment = new HashMap<>(System.getenv());
        String home = System.getProperty("user.home", "");
        if (home.startsWith("/")) {
            environment.putIfAbsent("HOME", home);
        }
        return new PathText(
                environment, warning -> LoggerFactory.getLogger(PathText.class).warn(warning));
    }

    /** As {@link #resolve}, from the working directory. A relative path stays relative. */
    public Path parse(String text) {
        return resolve(Path.of(""), text);
    }

    /**
     * Returns the path that a text names.
     *
     * @param base where a relative path starts
     * @throws IllegalArgumentException if a variable is not set or empty, or the syntax is not supported
     */
    public Path resolve(Path base, String text) {
        Path literal = base.resolve(text);
        boolean expands = isBelowHome(text)
                || OTHER_USERS_HOME.matcher(text).matches()
                || text.contains("${")
                || VARIABLE.matcher(text).find();
        if (!expands) {
            return literal;
        }
        if (Files.exists(literal.normalize(), LinkOption.NOFOLLOW_LINKS)) {
            warnings.accept("'" + text + "' is not expanded, because " + literal.toAbsolutePath()
                    + " exists under that very name and is used; to use the expanded path, move it there");
            return literal;
        }
        return base.resolve(expand(text));
    }

    private String expand(String text) {
        if (OTHER_USERS_HOME.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "': only ~/ is expanded, not another user's home; write the full path");
        }
        if (VARIABLE.matcher(text).replaceAll("").contains("${")) {
            throw new IllegalArgumentException("'" + text + "': write a variable as ${NAME} or ${NAME:-default}");
        }
        return VARIABLE.matcher(withHome(text)).replaceAll(found -> Matcher.quoteReplacement(value(found, text)));
    }

    private String value(MatchResult variable, String text) {
        String name = variable.group(1) != null ? variable.group(1) : variable.group(3);
        String value = environment.getOrDefault(name, "");
        if (value.isEmpty() && variable.group(2) == null) {
            throw new IllegalArgumentException("'" + text + "': the environment variable " + name + " is "
                    + (environment.containsKey(name) ? "empty" : "not set"));
        }
        String chosen = value.isEmpty() ? variable.group(2) : value;
        // A value from a service file or a container's settings has not passed through a shell.
        boolean home = variable.start() == 0 && isBelowHome(chosen) && !name.equals("HOME");
        return home ? expand("~") + chosen.substring(1) : chosen;
    }

    private static String withHome(String text) {
        return isBelowHome(text) ? "${HOME}" + text.substring(1) : text;
    }

    private static boolean isBelowHome(String text) {
        return text.equals("~") || text.startsWith("~/");
    }
}
