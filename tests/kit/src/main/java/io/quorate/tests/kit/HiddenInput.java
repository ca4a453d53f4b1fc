package io.quorate.tests.kit;

/** What an application depended on besides its entries and its state. {@link CheckFailedError#hiddenInput} names it. */
public enum HiddenInput {
    /** The machine's clock, whether its value is stored or only compared. That includes {@code System.nanoTime}. */
    CLOCK("the machine's clock", "Use LogEntry.timestampMillis, or a timer"),
    /** A generator of random numbers other than the entry's. */
    RANDOMNESS("random numbers", "Use LogEntry.random, or let the client put the value into the command"),
    /** The default locale, as in {@code toUpperCase()} and {@code String.format}. */
    LOCALE("the default locale", "Pass Locale.ROOT where you format, parse or change case"),
    /** The default time zone. */
    TIME_ZONE("the default time zone", "Name a zone, such as ZoneOffset.UTC"),
    /** The default charset, as in {@code getBytes()}. */
    CHARSET("the default charset", "Use Bytes.utf8, or pass StandardCharsets.UTF_8"),
    /** The line separator, as in {@code %n} and {@code println}. */
    LINE_SEPARATOR("the line separator", "Write \\n in place of %n and println"),
    /** The order of {@code Set.of}, {@code Map.of} and their copies, which each JVM draws when it starts. */
    COLLECTION_ORDER(
            "the iteration order of Set.of, Set.copyOf, Map.of or Map.copyOf",
            "Sort the elements, or use a list or a TreeSet"),
    /** The hash code of an enum constant, an array or another object without its own {@code hashCode}, as in the order of a hash map. */
    IDENTITY_HASH(
            "identity hash codes, such as those of enums and arrays, which also order a HashMap",
            "Use a sorted or linked collection, or an EnumMap"),
    /** A static field that changes. All shards and replicas of a process share it, and a restart loses it. */
    STATIC_FIELD("a static field that changes", "Keep the value in the state"),
    /** The order in which other threads do their work. */
    THREADS("the scheduling of threads", "Do the work on the calling thread"),
    /** Something else that is fixed when a JVM starts. */
    MACHINE(
            "something that differs between JVMs, such as a system property, an environment variable, the host's name, the number of"
                    + " processors, a default that a library has copied, or a setting that only the check's supplier gives the application",
            "Put the value into a command");

    private final String description;
    private final String advice;

    HiddenInput(String description, String advice) {
        this.description = description;
        this.advice = advice;
    }

    String description() {
        return description;
    }

    String advice() {
        return advice;
    }
}
