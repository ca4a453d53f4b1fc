package io.quorate.tests.sequences;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Every write of a sequence, and what is owed for it. Each write has a key of its own; a striped file is a write whose key is its name.
 * Thread-safe.
 *
 * <pre>
 *              must be readable            its last copy must stay
 * (at first)   yes                         yes
 * announced    no                          yes
 * destroyed    until it is also announced  no
 * released     no                          no
 * </pre>
 */
final class WriteLedger {
    /** Divides the keys of a shard evenly. Those of the halves {@code sa} and {@code sb} are on their own sides of it. */
    static final String BOUNDARY = "k3";

    private static final Pattern KEY = Pattern.compile("k[0-9]+x[0-9a-z]{8}");
    private static final Pattern BINARY_FIELD = Pattern.compile("Base64\" *: *\"([^\"]*)\"");

    /**
     * @param number how many writes were sent before it
     * @param step the number of steps that had begun when it was sent
     */
    record Write(String key, int number, String shard, Site site, int step) {
        @Override
        public String toString() {
            return key + " (" + shard + " at " + site + ", step " + step + ")";
        }
    }

    private final List<Write> sent = new ArrayList<>();
    /** The number of writes that had been sent when each was acknowledged. */
    private final Map<String, Integer> acknowledged = new HashMap<>();

    private final Set<String> released = new HashSet<>();
    private final Set<String> announced = new HashSet<>();
    private final Set<String> destroyed = new HashSet<>();
    private final Set<String> forbidden = new HashSet<>();
    private final Set<String> saved = new HashSet<>();
    private final Map<String, Site> fenced = new HashMap<>();
    private final RandomGenerator random = new SplittableRandom(0);
    private int step;

    /** Finds keys in the contents of files. The random part of a key keeps compression from hiding it. */
    static Set<String> keysIn(String text) {
        return KEY.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    }

    static Set<String> keysInBase64(String text) {
        return keysIn(new String(Base64.getDecoder().decode(text), StandardCharsets.ISO_8859_1));
    }

    /** Also looks into the fields that hold binary data. */
    static Set<String> keysInJson(String text) {
        Set<String> keys = new HashSet<>(keysIn(text));
        BINARY_FIELD.matcher(text).results().forEach(match -> keys.addAll(keysInBase64(match.group(1))));
        return keys;
    }

    synchronized void nextStep() {
        step++;
    }

    synchronized Write send(String shard, Site site) {
        int digit = shard.endsWith("a") ? sent.size() % 3 : shard.endsWith("b") ? 3 + sent.size() % 3 : sent.size() % 6;
        String key = "k" + digit + sent.size() + "x" + Long.toString(random.nextLong(1L << 37, 1L << 41), 36);
        Write write = new Write(key, sent.size(), shard, site, step);
        sent.add(write);
        if (fenced.get(shard) == site) {
            forbidden.add(key);
        }
        return write;
    }

    synchronized void acknowledge(Write write) {
        acknowledged.put(write.key(), sent.size());
    }

    /** The operator gave these writes up, or a fault that no node can notice destroyed every file that held them. */
    synchronized void release(Predicate<Write> which) {
        mark(which, released);
    }

    /** A command or {@code status} has said that these writes may be lost. */
    synchronized void announce(Predicate<Write> which) {
        mark(which, announced);
    }

    /** A fault that the cluster can notice destroyed every file that held these writes. */
    synchronized void destroy(Predicate<Write> which) {
        mark(which, destroyed);
    }

    private void mark(Predicate<Write> which, Set<String> keys) {
        sent.stream().filter(which).map(Write::key).forEach(keys::add);
    }

    /** These writes belong to another shard from now on. */
    synchronized void move(Predicate<Write> which, String shard) {
        sent.replaceAll(write ->
                which.test(write) ? new Write(write.key(), write.number(), shard, write.site(), write.step()) : write);
    }

    synchronized boolean isAnnounced(Write write) {
        return announced.contains(write.key());
    }

    synchronized boolean isDestroyed(Write write) {
        return destroyed.contains(write.key());
    }

    /**
     * Returns the acknowledged keys that may be in the same record of a log as the byte at an offset: the nearest one on each side, and
     * those that were under way at the same time as one of these.
     */
    synchronized Set<String> keysNear(String log, int offset) {
        Map<Boolean, List<MatchResult>> sides = KEY.matcher(log)
                .results()
                .filter(match -> acknowledged.containsKey(match.group()))
                .collect(Collectors.partitioningBy(match -> match.start() <= offset));
        Set<String> nearest = Stream.concat(
                        sides.get(true).stream().max(Comparator.comparing(MatchResult::start)).stream(),
                        sides.get(false).stream().limit(1))
                .map(MatchResult::group)
                .collect(Collectors.toSet());
        return sent.stream()
                .filter(write -> nearest.contains(write.key()))
                .flatMap(write -> sent.stream().filter(other -> overlap(write, other)))
                .map(Write::key)
                .collect(Collectors.toSet());
    }

    private boolean overlap(Write one, Write other) {
        return one.number() < acknowledged.getOrDefault(other.key(), 0)
                && other.number() < acknowledged.getOrDefault(one.key(), 0);
    }

    /** Notes the writes in a file that a command has handed to the operator. */
    synchronized void noteSaved(Path file) {
        saved.addAll(keysInJson(Disk.contents(file)));
    }

    /** The site must acknowledge no write to the shard that is sent from now on. */
    synchronized void fence(String shard, Site site) {
        fenced.put(shard, site);
    }

    synchronized void unfence(String shard) {
        fenced.remove(shard);
        sent.stream()
                .filter(write -> write.shard().equals(shard) && !acknowledged.containsKey(write.key()))
                .forEach(write -> forbidden.remove(write.key()));
    }

    synchronized List<Write> acknowledgedDespiteFence() {
        return sent.stream()
                .filter(write -> forbidden.contains(write.key()) && acknowledged.containsKey(write.key()))
                .toList();
    }

    /** Returns the acknowledged writes that were neither released nor handed to the operator. */
    synchronized List<Write> owed() {
        return sent.stream()
                .filter(write -> acknowledged.containsKey(write.key())
                        && !released.contains(write.key())
                        && !saved.contains(write.key()))
                .toList();
    }

    synchronized int acknowledgedCount() {
        return acknowledged.size();
    }
}
