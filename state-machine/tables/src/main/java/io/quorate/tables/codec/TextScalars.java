package io.quorate.tables.codec;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.Pattern;

/** Parses the scalars that are stored as strings. Only their syntax decides, and none of the data that differ between JDKs. */
public final class TextScalars {
    /** A language, script, region and variants. JDKs differ in how they treat extensions and irregular tags. */
    private static final Pattern LANGUAGE_TAG =
            Pattern.compile("[a-z]{2,3}(-[A-Z][a-z]{3})?(-[A-Z]{2}|-\\d{3})?(-\\p{Alnum}{5,8}|-\\d\\p{Alnum}{3}){0,8}");

    private TextScalars() {}

    public static Character character(String text) {
        if (text.length() != 1) {
            throw new CodecException("expected one character, but found " + CodecException.quote(text));
        }
        return text.charAt(0);
    }

    public static URI uri(String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            throw new CodecException("", "expected a URI, but found " + CodecException.quote(text), e);
        }
    }

    public static Locale locale(String tag) {
        if (LANGUAGE_TAG.matcher(tag).matches()) {
            Locale locale = Locale.forLanguageTag(tag);
            if (locale.toLanguageTag().equals(tag)) {
                return locale;
            }
        }
        throw new CodecException(
                "expected a language tag without extensions, such as en-US, but found " + CodecException.quote(tag));
    }

    /** A tag leaves out the ill-formed parts of a locale, such as the whole of {@code new Locale("en_US")}. */
    static String tagOf(Locale locale) {
        String tag = locale.toLanguageTag();
        if (!locale(tag).equals(locale)) {
            throw new CodecException("the locale has no exact language tag; make it with Locale.forLanguageTag");
        }
        return tag;
    }
}
