package io.quorate.tests.sequences;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A group of actions. Each seed leaves most groups out, so that the remaining ones combine deeply (swarm testing).
 *
 * <p>Each feature has scripts for the seeds of the {@link PairSchedule}. A script names the actions that set the feature up, then a slash,
 * then the actions that use it. An action with a question mark is left out if it is not possible when its turn comes.
 */
enum Feature {
    BASIC(100),
    ROUTINE(15, "/ lifetime? snapshot transfer?"),
    RECREATION(30, "/ recreate", "restore-files / recreate?", "/ stop? remove create? start-all?"),
    MEMBERS(25, "/ add-peer remove-peer?", "/ move-replica", "/ stop? remove-absent-peer? add-peer start-all?"),
    EVACUATION(15, "/ replace", "/ rebalance drain? remove-node?", "/ stop? replace start-all?"),
    FAILOVER(15, "enable-failover / stop? await-failover? start-all?", "enable-failover / await-failover?"),
    RECOVERY(35, "/ disaster grow? start-all?", "/ disaster start-all?"),
    IMAGES(25, "image / rollback?", "image / stop? rollback? swap? start-all?"),
    LOST_FILES(
            15,
            "/ wipe await-failover? repair?",
            "/ stop? wipe start-all? await-failover? repair?",
            "/ lose-files repair?"),
    DAMAGE(15, "/ damage repair?", "snapshot? / stop? damage start-all? repair?", "/ damage-all repair?"),
    ADDRESSES(7, "/ move-node"),
    /** Rare, because it starts a JVM. */
    FREEZING(4, "/ freeze start-all?"),
    SPLIT(20, "/ split", "/ split trim?", "/ abort-split split?"),
    TIMERS(20, "ttl /"),
    STANDBY(
            30,
            "standby / promote? rejoin?",
            "standby / drill-standby? switchover?",
            "standby / abort-switchover? switchover?",
            "standby / promote? lose-site?",
            "standby / switchover? lose-site?",
            "standby / lose-primary? replace? start-all? rejoin?"),
    ARBITER(60, "standby? arbiter /", "standby? arbiter / promote? rejoin?", "standby? arbiter / switchover?"),
    ARCHIVE(25, "archive / restore?", "archive / drill-archive? abort-restore?"),
    BACKUP(
            25,
            "backup / restore-backup?",
            "backup / drill? restore-beside? restore-backup?",
            "schedule-backups / restore-backup?"),
    STRIPES(20, "put-file /", "put-file / rot-chunk?"),
    SLOTS(15, "slot /"),
    /** Its setup is the first step, which forms the cluster. */
    BOOTSTRAP(15, "/ wipe-initial-peer?"),
    KILLS(25, "kill-commands / wipe? repair?", "kill-commands / replace?", "kill-commands / move-replica?"),
    TABLES(
            20,
            "create-tables? import / upgrade import?",
            "create-tables? import upgrade / import?",
            "create-tables? import / deploy import?"),
    /** Has seeds of its own; see {@link BankGenerator}. */
    BANK(0);

    private final int percentOfSeeds;
    private final List<String> scripts;

    Feature(int percentOfSeeds, String... scripts) {
        this.percentOfSeeds = percentOfSeeds;
        this.scripts = List.of(scripts);
    }

    List<String> scripts() {
        return scripts;
    }

    /** Returns all but {@link #BASIC}, which every seed has, and {@link #BANK}. */
    static List<Feature> optional() {
        return Stream.of(values())
                .filter(feature -> feature != BASIC && feature != BANK)
                .toList();
    }

    static Set<Feature> draw(RandomGenerator random) {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        while (features.size() < 3) {
            Stream.of(values())
                    .filter(feature -> feature != BANK && random.nextInt(100) < feature.percentOfSeeds)
                    .forEach(features::add);
            if (!features.contains(STANDBY)) {
                features.remove(ARBITER);
            }
        }
        return features;
    }
}
