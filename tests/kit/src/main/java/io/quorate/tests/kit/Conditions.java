package io.quorate.tests.kit;

import io.quorate.tests.kit.machine.SimulatedMachine;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.TimeZone;

/**
 * What the machine of another JVM is like during a run. Each input has numbered variants, which repeat after {@link #variantsOf}.
 *
 * @param variants one for each of {@link #VARIED}
 * @param seeded true if random numbers are repeatable. Only a diagnosis asks for that, because a correct application may need unique names
 *     for its files
 */
record Conditions(List<Integer> variants, boolean seeded, Loading loading) {
    /** The inputs that a run can set. */
    static final List<HiddenInput> VARIED = List.of(
            HiddenInput.CLOCK,
            HiddenInput.LOCALE,
            HiddenInput.TIME_ZONE,
            HiddenInput.CHARSET,
            HiddenInput.LINE_SEPARATOR,
            HiddenInput.COLLECTION_ORDER,
            HiddenInput.RANDOMNESS);

    /**
     * Those of the first run in a JVM. A library that copies a default keeps this one, and what a static initializer registers is then still
     * free for the class path's copy.
     */
    static final Conditions FIRST = all(1, false, Loading.SHARED);

    /** Turkish has its own cases and a decimal comma, Arabic its own digits, and Thai its own calendar. */
    private static final List<String> LOCALES = List.of("en-US", "tr-TR", "ar-EG-u-nu-arab", "th-TH");

    private static final List<String> ZONES =
            List.of("UTC", "Pacific/Chatham", "Pacific/Pago_Pago", "America/St_Johns");
    private static final List<Charset> CHARSETS =
            List.of(StandardCharsets.UTF_8, StandardCharsets.ISO_8859_1, StandardCharsets.US_ASCII);
    private static final List<String> LINE_SEPARATORS = List.of("\n", "\r\n");
    private static final List<SimulatedClock> CLOCKS = List.of(
            new SimulatedClock("a clock that shows the time of each entry", HistoryWriter.START_MILLIS, true, 0),
            new SimulatedClock(
                    "a clock in 2099", Instant.parse("2099-06-13T03:17:29Z").toEpochMilli(), false, 0),
            new SimulatedClock(
                    "a clock in 1980 that jumps by an hour at each reading",
                    Instant.parse("1980-01-02T12:00:00Z").toEpochMilli(),
                    false,
                    Duration.ofMinutes(61).plusSeconds(1).toMillis()));

    private static final int ORDERS = 16;
    private static final int SEEDS = 48;

    /** Spreads the places at which iterators begin evenly, by the golden ratio. */
    private static final long SALT_STEP = 0x9e3779b9L;

    /** Which copy of the application's classes runs. */
    enum Loading {
        /** That of the class path. */
        SHARED,
        /** A new one, whose static fields are initialized under these conditions. */
        FRESH,
        /** That of the previous run. */
        PREVIOUS
    }

    private record SimulatedClock(String description, long startMillis, boolean followsLog, long stallMillis) {}

    Conditions {
        variants = List.copyOf(variants);
    }

    /** Returns the conditions with this variant of every input. */
    static Conditions all(int variant, boolean seeded, Loading loading) {
        return new Conditions(Collections.nCopies(VARIED.size(), variant), seeded, loading);
    }

    static int variantsOf(HiddenInput input) {
        return switch (input) {
            case CLOCK -> CLOCKS.size();
            case LOCALE -> LOCALES.size();
            case TIME_ZONE -> ZONES.size();
            case CHARSET -> CHARSETS.size();
            case LINE_SEPARATOR -> LINE_SEPARATORS.size();
            case COLLECTION_ORDER -> ORDERS;
            case RANDOMNESS -> SEEDS;
            default -> throw new IllegalArgumentException(input + " cannot be set");
        };
    }

    Conditions with(HiddenInput input, int variant) {
        List<Integer> changed = new ArrayList<>(variants);
        changed.set(VARIED.indexOf(input), variant);
        return new Conditions(changed, seeded, loading);
    }

    Conditions with(Loading other) {
        return new Conditions(variants, seeded, other);
    }

    private int variant(HiddenInput input) {
        return variants.get(VARIED.indexOf(input)) % variantsOf(input);
    }

    /** Says how an input is set. */
    String describe(HiddenInput input) {
        return switch (input) {
            case CLOCK -> CLOCKS.get(variant(input)).description();
            case LOCALE -> "the locale " + LOCALES.get(variant(input));
            case TIME_ZONE -> "the time zone " + ZONES.get(variant(input));
            case CHARSET -> "the charset " + CHARSETS.get(variant(input));
            case LINE_SEPARATOR -> "the line separator of Windows";
            case COLLECTION_ORDER -> "another order of immutable sets and maps";
            default -> "other random numbers";
        };
    }

    /** Changes the whole JVM, so only {@link ForkedReplica} may call it. */
    void establish() throws ReflectiveOperationException {
        Locale.setDefault(Locale.forLanguageTag(LOCALES.get(variant(HiddenInput.LOCALE))));
        TimeZone.setDefault(TimeZone.getTimeZone(ZONES.get(variant(HiddenInput.TIME_ZONE))));
        SimulatedMachine.defaultCharset = CHARSETS.get(variant(HiddenInput.CHARSET));
        SimulatedMachine.lineSeparator = LINE_SEPARATORS.get(variant(HiddenInput.LINE_SEPARATOR));
        System.setProperty("line.separator", SimulatedMachine.lineSeparator);
        int order = variant(HiddenInput.COLLECTION_ORDER);
        SimulatedMachine.SALT32L = order * SALT_STEP & 0xffffffffL;
        SimulatedMachine.REVERSE = order % 2 == 1;
        SimulatedClock clock = CLOCKS.get(variant(HiddenInput.CLOCK));
        SimulatedMachine.setClock(clock.startMillis(), clock.followsLog(), clock.stallMillis());
        SimulatedMachine.setSeed(seeded ? OptionalLong.of(variant(HiddenInput.RANDOMNESS)) : OptionalLong.empty());
    }

    void write(Encoder out) {
        out.list(variants, Encoder::i32).flag(seeded).u8(loading.ordinal());
    }

    static Conditions read(Decoder in) {
        return new Conditions(in.list(Decoder::i32), in.flag(), in.constant(Loading.values()));
    }
}
