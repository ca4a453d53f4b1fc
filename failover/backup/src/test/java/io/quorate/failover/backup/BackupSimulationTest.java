package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Interleaves the schedules of two clusters, restores, checks and deletions in one place, call by call. Tasks are killed, leaders are
 * deposed, and shards lose writes. In every second seed, objects also vanish or rot. {@code -Dquorate.seeds} sets the number of seeds, and
 * {@code -Dquorate.seed} the first.
 */
class BackupSimulationTest {
    private static final int STEPS = 150;

    @Test
    void theRulesHoldInAShortRun() throws IOException {
        run(20);
    }

    @Test
    @Tag("integration")
    void everyBackupThatIsListedAsGoodRestoresAndNoLastCopyExpires() throws IOException {
        run(100);
    }

    private static void run(int defaultSeeds) throws IOException {
        int first = Integer.getInteger("quorate.seed", 1);
        int seeds = Integer.getInteger("quorate.seeds", System.getProperty("quorate.seed") == null ? defaultSeeds : 1);
        int restores = 0;
        for (int seed = first; seed < first + seeds; seed++) {
            try (Interleaving tasks = new Interleaving()) {
                Run run = new Run(seed, tasks);
                try {
                    run.run();
                } catch (AssertionError | IOException | RuntimeException e) {
                    throw new AssertionError("-Dquorate.seed=" + seed + " fails with " + e + "\nafter " + run.trace, e);
                }
                restores += run.restores;
            }
        }
        assertThat(restores).as("the restores that were checked").isGreaterThanOrEqualTo(seeds / 2);
    }

    private static final class Run {
        final List<String> trace = new ArrayList<>();
        int restores;

        private final Random random;
        private final Interleaving tasks;
        private final boolean damages;
        private final MemoryPlace store = new MemoryPlace();
        private final AtomicLong clock = new AtomicLong(1_000_000_000_000L);
        private final List<ModelCluster> clusters =
                List.of(new ModelCluster(1, store, clock), new ModelCluster(2, store, clock));
        private final Map<ModelCluster, ModelCluster.Image> images = new HashMap<>();
        /** The writes that a listed backup has had, and that the operator has not given up. */
        private final Set<String> saved = new HashSet<>();

        private final Set<String> givenUp = new HashSet<>();
        private final Map<UUID, List<Object>> checked = new HashMap<>();
        /** The commits of runs that were paused until their claim had ended. They are withdrawn, or are listed as damaged. */
        private final Set<Integer> late = new HashSet<>();

        /** Saves reading the manifests again. */
        private Optional<PlaceSurvey> survey = Optional.empty();

        private boolean isDamaged;
        private boolean hasRot;
        private boolean isRolledBack;

        Run(int seed, Interleaving tasks) {
            this.random = new Random(seed * 0x9e3779b97f4a7c15L);
            this.tasks = tasks;
            this.damages = seed % 2 == 0;
            store.beforeEachCall = tasks::beforeCall;
            store.afterEachWrite = name -> {
                if (name.endsWith("/manifest")
                        && store.objects.get(name).utf8().startsWith("QUORATE")
                        && !store.objects.containsKey(name.replace("manifest", "unfinished"))) {
                    late.add(Integer.valueOf(name.replaceAll("\\D", "")));
                }
            };
        }

        void run() throws IOException {
            for (ModelCluster cluster : clusters) {
                cluster.write(ModelCluster.ORDERS);
                cluster.readBytes = random.nextBoolean() ? Long.MAX_VALUE : 200_000;
                schedule(cluster);
            }
            for (int step = 0; step < STEPS; step++) {
                if (tasks.tasks().size() > random.nextInt(4)) {
                    Interleaving.Task task = pick(tasks.tasks());
                    int calls = random.nextInt(random.nextBoolean() ? 6 : 80);
                    trace.add(task.name + " +" + calls);
                    tasks.advance(task, calls);
                } else {
                    act(clusters.stream()
                            .filter(one -> one.metadata.schedule().isPresent() && random.nextInt(8) > 0)
                            .findFirst()
                            .orElse(pick(clusters)));
                }
                check();
            }
            tasks.tasks().forEach(tasks::kill);
            settle();
        }

        private <T> T pick(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }

        private void act(ModelCluster cluster) {
            ShardId shard = random.nextBoolean() ? ModelCluster.ORDERS : ModelCluster.CARTS;
            int choice = random.nextInt(40);
            trace.add("action " + choice + " on " + clusters.indexOf(cluster));
            switch (choice) {
                case 0 -> cluster.remove(shard);
                case 1 -> cluster.recover(shard, random.nextInt(3));
                case 2 -> images.put(cluster, cluster.image());
                case 3 -> rollBack(cluster);
                case 4, 5 -> tasks.tasks().stream().findFirst().ifPresent(tasks::kill);
                case 6 -> schedule(cluster);
                case 7 -> start("create", cluster::createPlain);
                case 8, 9 -> delete(cluster);
                case 10, 11, 12, 13 -> restore(cluster);
                case 14 ->
                    start(
                            "verify",
                            () -> BackupCheck.run(
                                    cluster.place(), Optional.empty(), PlaceService.silent(), clock::get));
                case 15, 16, 17 -> damage();
                default -> {
                    cluster.write(shard);
                    // Holds last as long, so the layers grow too old only while nothing reads.
                    boolean leaps = random.nextInt(4) == 0
                            && tasks.tasks().stream().noneMatch(task -> task.name.equals("restore"));
                    clock.addAndGet(
                            leaps ? BackupBase.MAX_AGE.toMillis() : random.nextInt(3) * ModelCluster.EVERY.toMillis());
                    if (tasks.tasks().stream()
                            .anyMatch(task -> task.name.equals("work of " + clusters.indexOf(cluster)))) {
                        cluster.leader++;
                    }
                    int term = cluster.leader; // The runs of one leader never overlap, however late they begin.
                    tasks.start("work of " + clusters.indexOf(cluster), () -> cluster.work(term));
                }
            }
        }

        /** Starts a command, which may fail. */
        private void start(String name, MemoryPlace.Interruption command) {
            tasks.start(name, () -> {
                try {
                    command.happen();
                } catch (IOException | BackupException e) {
                    trace.add(name + " fails: " + e.getMessage());
                }
            });
        }

        private void schedule(ModelCluster cluster) {
            int keep = 1 + random.nextInt(3);
            start("schedule", () -> cluster.schedule(keep));
        }

        private void rollBack(ModelCluster cluster) {
            if (images.containsKey(cluster)) {
                tasks.tasks().stream()
                        .filter(task -> task.name.equals("work of " + clusters.indexOf(cluster)))
                        .forEach(tasks::kill);
                cluster.rollBack(images.get(cluster));
                isRolledBack = true;
            }
        }

        private void delete(ModelCluster cluster) {
            List<SurveyedBackup> all = survey.map(PlaceSurvey::backups).orElse(List.of());
            if (!all.isEmpty()) {
                SurveyedBackup backup = pick(all);
                copyOf(backup.info().cluster(), backup.contents().id()).values().forEach(givenUp::addAll);
                start(
                        "delete " + backup.number(),
                        () -> BackupDeletion.run(
                                cluster.place(), List.of(backup.number()), false, PlaceService.silent(), clock.get()));
            }
        }

        private void restore(ModelCluster target) {
            List<SurveyedBackup> all = survey.map(PlaceSurvey::backups).orElse(List.of());
            Optional<Integer> number = all.isEmpty() || random.nextInt(3) == 0
                    ? Optional.empty()
                    : Optional.of(pick(all).number());
            // The cluster runs one restore of a shard at a time.
            List<ShardId> shards = List.of(new ShardId("s" + trace.size()));
            start("restore", () -> {
                StoredBackup backup = target.place().open(number);
                BackupHold hold = BackupHold.ofRestore(backup.place(), backup.number(), target.id, shards);
                hold.take(clock.get(), BackupHold.OF_RESTORE, why -> {});
                try {
                    assertThat(ModelCluster.read(backup))
                            .isEqualTo(copyOf(
                                    backup.manifest().cluster(),
                                    backup.manifest().id()));
                    restores++;
                } catch (IOException e) {
                    assertThat(isDamaged || late.contains(backup.number()))
                            .as("a restore has lost its backup: %s", e)
                            .isTrue();
                }
                hold.release();
            });
        }

        private void damage() {
            if (!damages || store.objects.isEmpty()) {
                return;
            }
            isDamaged = true;
            survey = Optional.empty();
            String name = pick(List.copyOf(store.objects.keySet()));
            int kind = random.nextInt(10);
            trace.add("damage " + kind + " to " + name);
            if (kind == 0) {
                store.objects.clear();
            } else if (kind == 1) {
                store.objects.keySet().removeIf(other -> other.startsWith(name.split("/")[0] + "/"));
            } else if (kind < 4
                    && name.startsWith("backup-")
                    && !store.objects.get(name).isEmpty()) {
                hasRot = true;
                store.flipABit(name);
            } else {
                store.objects.remove(name);
            }
        }

        private Map<ShardId, List<String>> copyOf(ClusterId cluster, UUID backup) {
            return clusters.stream()
                    .filter(one -> one.id.equals(cluster))
                    .findAny()
                    .orElseThrow()
                    .copied
                    .get(backup);
        }

        private void check() throws IOException {
            BackupPlace place = clusters.get(0).place();
            survey = Optional.of(survey.isPresent() ? survey.get().again() : PlaceSurvey.of(place));
            List<SurveyedBackup> all = survey.get().backups();
            Set<String> present = new HashSet<>(givenUp);
            clusters.forEach(cluster -> cluster.data().values().forEach(present::addAll));
            for (SurveyedBackup backup : all) {
                Map<ShardId, List<String>> copy =
                        copyOf(backup.info().cluster(), backup.contents().id());
                assertThat(backup.isGood() || isDamaged || late.contains(backup.number()))
                        .as("backup %d is damaged: %s", backup.number(), backup.damage())
                        .isTrue();
                // A flipped bit is known only once it is read back. A backup is read again only if its objects have
                // changed.
                List<Object> objects = backup.contents().pieces().stream()
                        .flatMap(
                                piece -> store.objects.subMap(piece.path() + "/", piece.path() + "0").values().stream())
                        .collect(Collectors.toList());
                if (backup.isGood()
                        && !hasRot
                        && !objects.equals(checked.put(backup.contents().id(), objects))) {
                    assertThat(ModelCluster.read(place.read(backup.number())))
                            .as("backup %d", backup.number())
                            .isEqualTo(copy);
                }
                if (!late.contains(backup.number())) {
                    copy.values().forEach(saved::addAll);
                }
                copy.values().forEach(present::addAll);
            }
            if (!isDamaged) {
                assertThat(all.stream()
                                .map(backup -> backup.info().cluster())
                                .distinct()
                                .count())
                        .as("the clusters in the place")
                        .isLessThan(2);
                assertThat(present.containsAll(saved))
                        .as("a write is in neither its cluster nor a backup")
                        .isTrue();
            }
        }

        /** The faults end, and the operator does what the findings say. Then the owner must have a good backup of all its data. */
        private void settle() throws IOException {
            ModelCluster owner = clusters.get(0);
            try {
                owner.schedule(2);
            } catch (BackupException refused) {
                owner = clusters.get(1);
                try {
                    owner.schedule(2);
                } catch (BackupException alsoRefused) {
                    assertThat(isDamaged)
                            .as("no cluster can use the place: %s", alsoRefused)
                            .isTrue();
                    return;
                }
            }
            owner.leader++;
            owner.readBytes = Long.MAX_VALUE;
            clock.addAndGet(ModelCluster.EVERY.multipliedBy(24).toMillis());
            owner.run();
            owner.run();
            List<Integer> damaged = owner.metadata.ledger().place().damaged();
            trace.add("settles with " + owner.findings());
            // Metadata that went back in time misses the last copies that were deleted since, and cannot know why they
            // are gone.
            List<Integer> forgotten =
                    isRolledBack ? owner.metadata.ledger().place().lostCopies() : List.of();
            assertThat(damaged.stream().allMatch(number -> late.contains(number) || forgotten.contains(number))
                            || isDamaged)
                    .as("backups are reported as damaged")
                    .isTrue();
            BackupDeletion.run(owner.place(), damaged, true, PlaceService.silent(), clock.get());
            owner.run();

            assertThat(owner.codes()).isSubsetOf("backup_retained");
            List<SurveyedBackup> own = PlaceSurvey.of(owner.place()).scheduledBy(owner.id);
            for (SurveyedBackup backup : own) {
                assertThat(backup.verification()).isPresent();
                assertThat(ModelCluster.read(owner.place().read(backup.number())))
                        .isEqualTo(owner.copied.get(backup.contents().id()));
            }
            assertThat(owner.copied.get(own.get(own.size() - 1).contents().id()))
                    .isEqualTo(owner.data());
            check();
        }
    }
}
