package io.quorate.tests.sequences;

import java.util.EnumSet;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A group of actions. Each seed leaves most groups out, so that the remaining ones combine deeply (swarm testing). */
enum Feature {
    BASIC(100),
    ROUTINE(15),
    RECREATION(35),
    MEMBERS(25),
    EVACUATION(15),
    FAILOVER(15),
    RECOVERY(40),
    IMAGES(30),
    LOST_FILES(10),
    ADDRESSES(7),
    /** Rare, because it starts a JVM. */
    FREEZING(4),
    SPLIT(20),
    TIMERS(25),
    STANDBY(30),
    ARBITER(60),
    ARCHIVE(30);

    private final int percentOfSeeds;

    Feature(int percentOfSeeds) {
        this.percentOfSeeds = percentOfSeeds;
    }

    static Set<Feature> draw(RandomGenerator random) {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        while (features.size() < 3) {
            Stream.of(values())
                    .filter(feature -> random.nextInt(100) < feature.percentOfSeeds)
                    .forEach(features::add);
            if (!features.contains(STANDBY)) {
                features.remove(ARBITER);
            }
        }
        return features;
    }
}
