package io.quorate.tests.sequences;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Every write of a sequence, and what has excused its loss. Each write has a key of its own. Thread-safe. */
final class WriteLedger {
    private static final Pattern KEY = Pattern.compile("k[0-9]+x[0-9a-z]{8}");

    /** @param step the number of steps that had begun when it was sent */
    record Write(String key, String shard, Site site, int step) {
        @Override
        public String toString() {
            return key + " (" + shard + " at " + site + ", step " + step + ")";
        }
    }

    private final List<Write> sent = new ArrayList<>();
    private final Set<Write> acknowledged = new HashSet<>();
    private final Set<Write> released = new HashSet<>();
    private final Set<Write> announced = new HashSet<>();
    private final Set<Write> forbidden = new HashSet<>();
    private final Map<String, Site> fenced = new HashMap<>();
    private final Set<String> saved = new HashSet<>();
    private final RandomGenerator random = new SplittableRandom(0);
    private int step;

    /** Finds keys in the contents of files. The random part of a key keeps compression from hiding it. */
    static Set<String> keysIn(String text) {
        return KEY.matcher(text).results().map(match -> match.group()).collect(Collectors.toSet());
    }

    static Set<String> keysInBase64(String text) {
        return keysIn(new String(Base64.getDecoder().decode(text), StandardCharsets.ISO_8859_1));
    }

    synchronized void nextStep() {
        step++;
    }

    synchronized Write send(String shard, Site site) {
        Write write = new Write(
                "k" + sent.size() + "x" + Long.toString(random.nextLong(1L << 37, 1L << 41), 36), shard, site, step);
        sent.add(write);
        if (fenced.get(shard) == site) {
            forbidden.add(write);
        }
        return write;
    }

    synchronized void acknowledge(Write write) {
        acknowledged.add(write);
    }

    /** These writes may vanish: the operator asked for that, or a fault destroyed their only copy. */
    synchronized void release(Predicate<Write> which) {
        sent.stream().filter(which).forEach(released::add);
    }

    /** A command has said that these writes are lost. They need not be readable, but their last copy must stay. */
    synchronized void announce(Predicate<Write> which) {
        sent.stream().filter(which).forEach(announced::add);
    }

    /** The writes with these keys belong to another shard from now on. */
    synchronized void move(Predicate<String> keys, String shard) {
        sent.replaceAll(write -> {
            Write moved = keys.test(write.key()) ? new Write(write.key(), shard, write.site(), write.step()) : write;
            Stream.of(acknowledged, released, announced, forbidden)
                    .filter(set -> set.contains(write))
                    .forEach(set -> {
                        set.remove(write);
                        set.add(moved);
                    });
            return moved;
        });
    }

    synchronized boolean isAnnounced(Write write) {
        return announced.contains(write);
    }

    /** Notes the writes in a file that a command has handed to the operator. */
    synchronized void noteSaved(Path file) {
        String text = Disk.contents(file);
        saved.addAll(keysIn(text));
        Pattern.compile("Base64\" *: *\"([^\"]*)\"")
                .matcher(text)
                .results()
                .forEach(match -> saved.addAll(keysInBase64(match.group(1))));
    }

    /** The site must acknowledge no write to the shard that is sent from now on. */
    synchronized void fence(String shard, Site site) {
        fenced.put(shard, site);
    }

    synchronized void unfence(String shard) {
        fenced.remove(shard);
        forbidden.removeIf(write -> write.shard().equals(shard) && !acknowledged.contains(write));
    }

    synchronized List<Write> acknowledgedDespiteFence() {
        return sent.stream()
                .filter(forbidden::contains)
                .filter(acknowledged::contains)
                .toList();
    }

    /** Returns the acknowledged writes that were neither released nor handed to the operator. */
    synchronized List<Write> owed() {
        return sent.stream()
                .filter(write ->
                        acknowledged.contains(write) && !released.contains(write) && !saved.contains(write.key()))
                .toList();
    }

    synchronized int acknowledgedCount() {
        return acknowledged.size();
    }
}
