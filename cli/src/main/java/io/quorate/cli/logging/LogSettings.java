package io.quorate.cli.logging;

import io.quorate.server.support.LogLevel;
import java.util.Locale;

/** The section {@code log} of a node's file. */
public record LogSettings(LogLevel level, Format format) {
    public static final LogSettings DEFAULT = new LogSettings(LogLevel.INFO, Format.TEXT);

    /** The form of an event. */
    public enum Format {
        TEXT,
        JSON;

        /** @throws IllegalArgumentException if no format has this name, in any case */
        public static Format parse(String text) {
            return switch (text.strip().toLowerCase(Locale.ROOT)) {
                case "text" -> TEXT;
                case "json" -> JSON;
                default -> throw new IllegalArgumentException("there is no format '" + text + "', only text, json");
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
