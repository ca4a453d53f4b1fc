package io.quorate.tests.kit.machine;

import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.Charset;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * What the classes that {@link MachineAgent} has changed use in place of the machine. The JDK calls it, so it is one class that needs nothing
 * but {@code java.base}, and its state is static.
 *
 * <p>Only the thread that applies sees the simulated clock and the seeded randomness. Other threads, which may wait for deadlines, keep the
 * real ones.
 */
public final class SimulatedMachine {
    /** With {@link #REVERSE}, decides where the iterators of {@code Set.of} and {@code Map.of} begin. It does not affect look-ups. */
    public static volatile long SALT32L;

    public static volatile boolean REVERSE;
    public static volatile Charset defaultCharset = Charset.defaultCharset();
    public static volatile String lineSeparator = System.lineSeparator();

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int MOST_CALLERS = 3;
    private static final int HIGHEST_ENUM_HASH = 0xffff;

    private static final Set<String> CLOCK_CALLERS = new LinkedHashSet<>();
    private static final Set<String> RANDOM_CALLERS = new LinkedHashSet<>();

    private static volatile boolean enumsDescend;
    private static volatile Thread applier;

    /** The fields from here on belong to the applier. */
    private static long nowMillis;

    private static boolean followsLog;
    private static long stallMillis;
    private static boolean inCall;
    private static boolean seeded;
    private static Random seeds = new Random(0);
    private static boolean hashedEnums;

    private SimulatedMachine() {}

    /** Is called once, before the hash code of an enum constant is used. */
    public static void orderEnums(boolean descending) {
        enumsDescend = descending;
    }

    /**
     * Sets the clock of the calling thread, which becomes the applier. Each reading advances it by a millisecond.
     *
     * @param follows true if it also keeps up with the entries, as a leader's clock does
     * @param stall what a reading advances it by, in addition, during a call of the application
     */
    public static void setClock(long millis, boolean follows, long stall) {
        applier = Thread.currentThread();
        nowMillis = millis;
        followsLog = follows;
        stallMillis = stall;
    }

    /** With a seed, makes the applier's random numbers repeatable, and notes who draws them or reads the clock. */
    public static void setSeed(OptionalLong seed) throws ReflectiveOperationException {
        CLOCK_CALLERS.clear();
        RANDOM_CALLERS.clear();
        seeded = seed.isPresent();
        if (seeded) {
            seeds = new Random(new SplittableRandom(seed.getAsLong()).nextLong());
            ThreadLocalRandom.current(); // The first use in a thread would overwrite the seed.
            Field field = Thread.class.getDeclaredField("threadLocalRandomSeed");
            field.setAccessible(true);
            field.setLong(applier, seeds.nextLong());
        }
    }

    /** Says that the application is called for an entry of this time, or for a query after it. */
    public static void enter(long entryMillis) {
        inCall = true;
        if (followsLog) {
            nowMillis = Math.max(nowMillis, entryMillis);
        }
    }

    public static void leave() {
        inCall = false;
    }

    public static List<String> clockCallers() {
        return List.copyOf(CLOCK_CALLERS);
    }

    public static List<String> randomCallers() {
        return List.copyOf(RANDOM_CALLERS);
    }

    /** Returns true if the applier has asked for the hash code of an enum constant since the last call. */
    public static boolean takeHashedEnums() {
        boolean hashed = hashedEnums;
        hashedEnums = false;
        return hashed;
    }

    private static boolean isApplier() {
        return Thread.currentThread() == applier;
    }

    private static void noteCaller(Set<String> callers) {
        if (seeded && callers.size() < MOST_CALLERS) {
            for (StackTraceElement frame : new Exception().getStackTrace()) {
                if (frame.getModuleName() == null && !frame.getClassName().equals(SimulatedMachine.class.getName())) {
                    callers.add(frame.getClassName() + "." + frame.getMethodName() + "(" + frame.getFileName() + ":"
                            + frame.getLineNumber() + ")");
                    return;
                }
            }
        }
    }

    public static long currentTimeMillis() {
        if (!isApplier()) {
            return System.currentTimeMillis();
        }
        noteCaller(CLOCK_CALLERS);
        nowMillis += inCall ? 1 + stallMillis : 1;
        return nowMillis;
    }

    public static long nanoTime() {
        return isApplier() ? currentTimeMillis() * NANOS_PER_MILLI : System.nanoTime();
    }

    /** Returns the nanoseconds since a time, from which {@code java.time.Clock} makes an instant. */
    public static long getNanoTimeAdjustment(long epochSeconds) {
        return (currentTimeMillis() - epochSeconds * 1000) * NANOS_PER_MILLI;
    }

    private static boolean drawsFromSeed() {
        if (!isApplier() || !seeded) {
            return false;
        }
        noteCaller(RANDOM_CALLERS);
        return true;
    }

    public static double random() {
        return drawsFromSeed() ? seeds.nextDouble() : Math.random();
    }

    public static UUID randomUUID() {
        return drawsFromSeed() ? new UUID(seeds.nextLong(), seeds.nextLong()) : UUID.randomUUID();
    }

    public static void shuffle(List<?> list) {
        Collections.shuffle(list, newRandom());
    }

    public static ThreadLocalRandom current() {
        drawsFromSeed();
        return ThreadLocalRandom.current();
    }

    public static Random newRandom() {
        return drawsFromSeed() ? new Random(seeds.nextLong()) : new Random();
    }

    public static SplittableRandom newSplittableRandom() {
        return drawsFromSeed() ? new SplittableRandom(seeds.nextLong()) : new SplittableRandom();
    }

    public static SecureRandom newSecureRandom() throws NoSuchAlgorithmException {
        if (!drawsFromSeed()) {
            return new SecureRandom();
        }
        SecureRandom repeatable = SecureRandom.getInstance("SHA1PRNG");
        repeatable.setSeed(seeds.nextLong() | 1);
        return repeatable;
    }

    /** Returns another host's name, without asking a resolver. */
    public static InetAddress getLocalHost() throws UnknownHostException {
        return InetAddress.getByAddress(
                "another-host", InetAddress.getLoopbackAddress().getAddress());
    }

    /** Returns the hash code of an enum constant. Most of the JDK's own keep theirs, because they may be in tables already. */
    public static int identityHashCode(Object value) {
        Class<?> type = value.getClass();
        if (type.getClassLoader() == null
                && type != TimeUnit.class
                && !type.getName().startsWith("java.time.")) {
            return System.identityHashCode(value);
        }
        if (isApplier()) {
            hashedEnums = true;
        }
        int ordinal = ((Enum<?>) value).ordinal();
        return enumsDescend ? HIGHEST_ENUM_HASH - ordinal : ordinal + 1;
    }
}
