package io.quorate.wal.stripe.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.NodeId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.store.StripeWorld.Death;
import io.quorate.wal.stripe.store.Survey.Condition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** One run of {@link StripeSimulationTest}, with what each object may hold. */
final class StripeLife {
    private static final List<String> REDUNDANCIES =
            List.of("raid1:3", "raid10:2x2", "raid5:3+1", "raid6:3+2", "rs:2+3");
    private static final List<String> NAMES = List.of("a", "b", "c/d");
    private static final int DAY = 86_400_000;

    private final Random random;
    private final StripeWorld world;
    private final Flaw flaw;
    /** What a name may hold: more than one thing where a writer died. Empty: no object. */
    private final Map<String, Set<Optional<String>>> possible = new TreeMap<>();
    /** Nodes on which a chunk was damaged since the last scrub. */
    private final Set<NodeId> damaged = new HashSet<>();
    /** Will lose power at one of its next steps; one at a time. */
    private Optional<NodeId> doomed = Optional.empty();
    /** Of which something is being done: nobody else does anything with them. */
    private final Set<String> busy = new HashSet<>();

    /** What the world has that no store could live with. */
    enum Flaw {
        NONE,
        /** Disks say that they have synced, and have not. */
        NO_SYNC,
        /** The log is asked for its objects, and says what there was before. */
        OLD_NEWS
    }

    StripeLife(int seed, Flaw flaw) {
        this.random = new Random(seed);
        this.flaw = flaw;
        this.world = new StripeWorld(7, random, flaw == Flaw.OLD_NEWS);
        if (flaw == Flaw.NO_SYNC) {
            world.all().forEach(node -> world.disk(node).lie());
        }
        NAMES.forEach(name -> possible.put(name, Set.of(Optional.empty())));
    }

    private interface Work {
        void with(StripedStore store) throws IOException;
    }

    void step() throws IOException {
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> write(pick(NAMES));
            case 3 -> delete(pick(NAMES));
            case 4 -> perhapsDying(StripedStore::collect);
            case 5 -> scrub();
            case 6 -> rebuild();
            case 7 -> hurt(pick(List.copyOf(world.all())));
            case 8 -> world.all().forEach(this::start);
            default -> NAMES.forEach(this::check);
        }
    }

    private <T> T pick(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }

    private void start(NodeId node) {
        doomed = doomed.filter(other -> !other.equals(node) || !world.isDown(node));
        world.start(node);
        if (flaw == Flaw.NO_SYNC) {
            world.disk(node).lie();
        }
    }

    /** @return false if the client died or could not do it */
    private boolean perhapsDying(Work work) throws IOException {
        int diesAt = random.nextInt(3) == 0 ? 1 + random.nextInt(120) : Integer.MAX_VALUE;
        int interruptedAt = random.nextInt(3) == 0 ? 1 + random.nextInt(60) : 0;
        StripedStore store = world.client(diesAt, interruptedAt, this::meanwhile);
        try {
            work.with(store);
            return true;
        } catch (Death death) {
            world.pass(random.nextInt(2) * DAY);
            return false;
        } catch (TooFewNodesException | RefusedException | UnreadableException e) {
            return false;
        }
    }

    /** What another client does in the middle of it. */
    private void meanwhile() {
        try {
            switch (random.nextInt(4)) {
                case 0 -> perhapsDying(StripedStore::collect);
                case 1 -> rebuild();
                case 2 -> delete(pick(NAMES));
                default -> write(pick(NAMES));
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void write(String name) throws IOException {
        if (busy.add(name)) {
            writeAlone(name);
            busy.remove(name);
        }
    }

    private void writeAlone(String name) throws IOException {
        StripeForm form = new StripeForm(Redundancy.parse(pick(REDUNDANCIES)), 4096);
        Optional<StripedObject> there = world.client().find(name);
        if (there.isPresent() && random.nextBoolean()) {
            perhapsDying(store -> store.convert(there.get(), form));
            return;
        }
        byte[] content = new byte[random.nextInt(80_000)];
        random.nextBytes(content);
        Set<Optional<String>> before = possible.get(name);
        Set<Optional<String>> both = new HashSet<>(before);
        both.add(Optional.of(mark(content)));
        possible.put(name, both);
        NewObject whole = new NewObject(name, form, there);
        NewObject wanted = random.nextBoolean() ? whole : whole.besideACopy();
        if (perhapsDying(store -> store.write(wanted, new ByteArrayInputStream(content)))) {
            possible.put(name, Set.of(Optional.of(mark(content))));
        }
    }

    /** Short, for messages. */
    private static String mark(byte[] content) {
        return content.length + " bytes, hash " + Arrays.hashCode(content);
    }

    private void delete(String name) throws IOException {
        Optional<StripedObject> there = world.client().find(name);
        if (there.isPresent() && busy.add(name)) {
            Set<Optional<String>> both = new HashSet<>(possible.get(name));
            both.add(Optional.empty());
            possible.put(name, both);
            if (perhapsDying(store -> store.delete(there.get()))) {
                possible.put(name, Set.of(Optional.empty()));
            }
            busy.remove(name);
        }
    }

    private void scrub() throws IOException {
        boolean whole = world.all().stream().noneMatch(world::isDown);
        if (perhapsDying(store -> store.scrub(0, progress -> {})) && whole) {
            damaged.clear();
        }
    }

    private void rebuild() throws IOException {
        Set<NodeId> gone = new HashSet<>();
        world.all().stream()
                .filter(world::isDown)
                .filter(node -> random.nextBoolean())
                .forEach(gone::add);
        perhapsDying(store -> store.rebuild(new Rebuild.Plan(gone, Set.of(), 0), progress -> {}));
    }

    /** Harms a node, if every object survives the loss of all that is on it. */
    private void hurt(NodeId node) throws IOException {
        Survey survey = world.client().survey();
        for (StripedObject object : survey.objects().published()) {
            int left = 0;
            for (int seat = 0; seat < object.seats().size(); seat++) {
                NodeId there = object.seats().get(seat).place().node();
                boolean intact = !there.equals(node) && !damaged.contains(there) && !doomed.equals(Optional.of(there));
                left += intact && survey.condition(object, seat) == Condition.HELD ? 1 : 0;
            }
            Redundancy redundancy = object.form().redundancy();
            if (left < redundancy.width() - redundancy.failuresSurvived()) {
                return;
            }
        }
        SimulatedDisk disk = world.disk(node);
        switch (random.nextInt(4)) {
            case 0 -> world.stop(node);
            case 1 -> world.wipe(node);
            case 2 -> {
                if (doomed.isEmpty()) {
                    disk.losePowerAt(1 + random.nextInt(40));
                    doomed = Optional.of(node);
                }
            }
            default -> {
                List<String> files = disk.names();
                if (!files.isEmpty() && disk.contentOf(files.get(0)).length > 0) {
                    String file = pick(files);
                    if (disk.contentOf(file).length > 0) {
                        disk.flip(file, random.nextInt(disk.contentOf(file).length));
                        damaged.add(node);
                    }
                }
            }
        }
    }

    private void check(String name) {
        try {
            StripedStore store = world.client();
            Optional<StripedObject> object = store.find(name);
            Optional<String> found = Optional.empty();
            if (object.isPresent()) {
                try (InputStream in = store.read(object.get())) {
                    found = Optional.of(mark(in.readAllBytes()));
                }
            }
            assertThat(possible.get(name)).as(name).contains(found);
            possible.put(name, Set.of(found));
        } catch (IOException e) {
            throw new AssertionError("object " + name + " cannot be read", e);
        }
    }

    /** Everybody is back: all is made whole, and nothing is left that no object needs. */
    void end() throws IOException {
        world.all().forEach(world::stop); // whoever was still to lose power has lost it
        world.all().forEach(this::start);
        StripedStore store = world.client();
        NAMES.forEach(this::check);
        store.scrub(0, progress -> {});
        assertThat(store.rebuild(new Rebuild.Plan(Set.of(), Set.of(), 0), progress -> {})
                        .left())
                .isEmpty();
        assertThat(store.scrub(0, progress -> {}).findings()).isEmpty();
        world.pass(DAY);
        store.collect();
        Survey survey = store.survey();
        assertThat(survey.unwanted()).isEmpty();
        assertThat(survey.objects().drafts()).isEmpty();
        List<StripedObject> objects = new ArrayList<>(survey.objects().published());
        assertThat(objects)
                .allSatisfy(object -> assertThat(survey.count(object, Condition.HELD))
                        .isEqualTo(object.seats().size()));
        int files = survey.held().values().stream().mapToInt(Map::size).sum();
        assertThat(files)
                .isEqualTo(objects.stream()
                        .mapToInt(object -> object.seats().size())
                        .sum());
        NAMES.forEach(this::check);
    }
}
