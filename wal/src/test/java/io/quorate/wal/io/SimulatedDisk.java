package io.quorate.wal.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A disk that loses power at a given step. Of what was not synced it keeps what it likes: of each sector any of the states that it went
 * through, of a file's length likewise, and any of the changes of names.
 */
public final class SimulatedDisk implements Directory {
    private static final int SECTOR = 512;

    private final Map<String, Content> durableNames;
    private final Map<String, Content> names;
    private final List<NameChange> nameChanges = new ArrayList<>();
    /** The topmost directory, which counts the steps of all. */
    private SimulatedDisk root = this;

    private int stepsLeft = Integer.MAX_VALUE;
    private int steps;
    private int syncs;
    private boolean lies;
    private Runnable duringSync = () -> {};
    /** Files that may still be created, or made longer. */
    private int room = Integer.MAX_VALUE;

    public SimulatedDisk() {
        this(new TreeMap<>());
    }

    private SimulatedDisk(Map<String, Content> names) {
        this.durableNames = names;
        this.names = new TreeMap<>(names);
    }

    /** The seeds of a test: so many, or as many as {@code -Dquorate.seeds} says, or the one of {@code -Dquorate.seed}. */
    public static IntStream seeds(int count) {
        Integer only = Integer.getInteger("quorate.seed");
        return only == null ? IntStream.range(0, Integer.getInteger("quorate.seeds", count)) : IntStream.of(only);
    }

    /** Is thrown by the step at which power is lost, and by every later one. */
    public static final class PowerLoss extends IOException {
        private static final long serialVersionUID = 1;
    }

    private interface NameChange {
        void apply(Map<String, Content> names);
    }

    /** @param cut true where the file was cut to the offset, false where bytes were written there */
    private record Change(boolean cut, long offset, byte[] bytes) {}

    /** Of a file: what is durable, and the changes since. */
    private static final class Content {
        private byte[] durable = new byte[0];
        private byte[] now = new byte[0];
        private final List<Change> changes = new ArrayList<>();
        /** What is in it, if it is a directory. */
        private Optional<SimulatedDisk> below = Optional.empty();

        private void change(Change change) {
            now = applied(now, change);
            changes.add(change);
        }

        private static byte[] applied(byte[] bytes, Change change) {
            if (change.cut) {
                return Arrays.copyOf(bytes, (int) change.offset);
            }
            int end = (int) change.offset + change.bytes.length;
            byte[] changed = end > bytes.length ? Arrays.copyOf(bytes, end) : bytes.clone();
            System.arraycopy(change.bytes, 0, changed, (int) change.offset, change.bytes.length);
            return changed;
        }

        /** What a loss of power leaves. */
        private Content survivor(RandomGenerator random) {
            List<byte[]> states = new ArrayList<>(List.of(durable));
            changes.forEach(change -> states.add(applied(states.get(states.size() - 1), change)));
            int bias = random.nextInt(3); // all old, all new, or each as it comes
            byte[] left = new byte[pick(states, bias, random).length];
            for (int from = 0; from < left.length; from += SECTOR) {
                byte[] state = pick(states, bias, random);
                int length = Math.min(Math.min(SECTOR, left.length - from), state.length - from);
                if (length > 0) {
                    System.arraycopy(state, from, left, from, length);
                }
            }
            Content survivor = new Content();
            survivor.durable = left;
            survivor.now = left;
            survivor.below = below.map(directory -> directory.afterPowerLoss(random));
            return survivor;
        }

        private Content copy() {
            Content copy = new Content();
            copy.durable = durable;
            copy.now = now;
            copy.below = below.map(SimulatedDisk::afterKill);
            copy.changes.addAll(changes);
            return copy;
        }

        private static byte[] pick(List<byte[]> states, int bias, RandomGenerator random) {
            int last = states.size() - 1;
            return states.get(
                    switch (bias) {
                        case 0 -> 0;
                        case 1 -> last;
                        default -> random.nextInt(last + 1);
                    });
        }
    }

    /** Power is lost at that step from now, counted from 1. */
    public void losePowerAt(int step) {
        stepsLeft = step;
    }

    /** From now on it says that it has synced, and has not. */
    public void lie() {
        lies = true;
    }

    /** Behind so many new files and writes that make one longer it is full: of the next such write a part is there. */
    public void leaveRoomFor(int growths) {
        room = growths;
    }

    private void grow() throws IOException {
        if (room == 0) {
            throw new IOException("No space left on device");
        }
        room--;
    }

    /** The next fsync of a file lasts until that is done. */
    public void duringNextSync(Runnable meanwhile) {
        duringSync = () -> {
            duringSync = () -> {};
            meanwhile.run();
        };
    }

    public int steps() {
        return steps;
    }

    public int syncs() {
        return syncs;
    }

    public boolean hasPower() {
        return root.stepsLeft > 0;
    }

    private void step() throws PowerLoss {
        root.steps++;
        if (--root.stepsLeft <= 0) {
            root.stepsLeft = 0;
            throw new PowerLoss();
        }
    }

    /** The disk as it is found when power is back. */
    public SimulatedDisk afterPowerLoss(RandomGenerator random) {
        Map<String, Content> found = new TreeMap<>(durableNames);
        int bias = random.nextInt(3);
        for (NameChange change : nameChanges) {
            if (bias == 1 || bias == 2 && random.nextBoolean()) {
                change.apply(found);
            }
        }
        found.replaceAll((name, content) -> content.survivor(random));
        return new SimulatedDisk(found);
    }

    /** The disk as the next process finds it when this one was killed: what was not synced may still be lost with the power. */
    public SimulatedDisk afterKill() {
        Map<Content, Content> copies = new IdentityHashMap<>();
        names.values().forEach(content -> copies.computeIfAbsent(content, Content::copy));
        durableNames.values().forEach(content -> copies.computeIfAbsent(content, Content::copy));
        Map<String, Content> durableThere = new TreeMap<>(durableNames);
        durableThere.replaceAll((name, content) -> copies.get(content));
        SimulatedDisk next = new SimulatedDisk(durableThere);
        next.stepsLeft = stepsLeft;
        next.steps = steps;
        next.lies = lies;
        next.names.clear();
        names.forEach((name, content) -> next.names.put(name, copies.get(content)));
        if (!next.names.equals(next.durableNames)) { // any of the changes may be kept: here all or none
            Map<String, Content> all = Map.copyOf(next.names);
            next.nameChanges.add(found -> {
                found.clear();
                found.putAll(all);
            });
        }
        return next;
    }

    public byte[] contentOf(String name) {
        return names.get(name).now;
    }

    /** Changes a bit of what is durable. */
    public void flip(String name, int offset) {
        Content content = names.get(name);
        content.now = content.now.clone();
        content.now[offset] ^= 1;
        content.durable = content.now;
        content.changes.clear();
    }

    @Override
    public Path pathOf(String name) {
        return Path.of("disk", name);
    }

    @Override
    public List<String> names() {
        return List.copyOf(names.keySet());
    }

    private void change(NameChange change) throws PowerLoss {
        if (hasPower()) {
            nameChanges.add(change); // it may have happened though power was lost at it
        }
        step();
        change.apply(names);
    }

    @Override
    public BlockFile create(String name) throws IOException {
        if (names.containsKey(name)) {
            throw new FileAlreadyExistsException(name);
        }
        grow();
        Content fresh = new Content();
        change(all -> all.put(name, fresh));
        return new OpenFile(fresh);
    }

    /** Makes a directory in this one, which is renamed and deleted as a file is, and loses power with it. */
    public void createDirectory(String name) throws IOException {
        Content fresh = new Content();
        fresh.below = Optional.of(new SimulatedDisk());
        change(all -> all.put(name, fresh));
    }

    /** One that {@link #createDirectory} made. */
    public SimulatedDisk directory(String name) {
        SimulatedDisk directory = names.get(name).below.orElseThrow();
        directory.root = root;
        return directory;
    }

    @Override
    public BlockFile open(String name) throws IOException {
        if (!names.containsKey(name)) {
            throw new NoSuchFileException(name);
        }
        return new OpenFile(names.get(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Content content = names.get(from);
        change(all -> {
            all.remove(from);
            all.put(to, content);
        });
    }

    @Override
    public void delete(String name) throws IOException {
        change(all -> all.remove(name));
    }

    @Override
    public void sync() throws IOException {
        step();
        if (!lies) {
            durableNames.clear();
            durableNames.putAll(names);
            nameChanges.clear();
        }
    }

    private final class OpenFile implements BlockFile {
        private final Content content;

        OpenFile(Content content) {
            this.content = content;
        }

        @Override
        public long size() {
            return content.now.length;
        }

        @Override
        public int read(ByteBuffer into, long offset) {
            int length = (int) Math.max(0, Math.min(into.remaining(), content.now.length - offset));
            into.put(content.now, (int) Math.min(offset, content.now.length), length);
            return length;
        }

        @Override
        public void write(byte[] bytes, int from, int length, long offset) throws IOException {
            if (offset + length > size()) {
                if (room == 0) {
                    change(new Change(false, offset, Arrays.copyOfRange(bytes, from, from + length / 2)));
                }
                grow();
            }
            change(new Change(false, offset, Arrays.copyOfRange(bytes, from, from + length)));
        }

        @Override
        public void truncate(long size) throws IOException {
            change(new Change(true, size, null));
        }

        private void change(Change change) throws PowerLoss {
            if (hasPower()) {
                content.change(change); // any part of it may have come to the disk though power was lost at it
            }
            step();
        }

        @Override
        public void sync() throws IOException {
            step();
            syncs++;
            duringSync.run();
            if (!lies) {
                content.durable = content.now;
                content.changes.clear();
            }
        }

        @Override
        public void close() {
            // nothing is kept open
        }
    }
}
