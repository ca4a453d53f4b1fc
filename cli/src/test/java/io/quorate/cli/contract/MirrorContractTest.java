package io.quorate.cli.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.contract.Copy.Pace;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The contract for mirrors, and what follows from it for a copy whose target takes writes too. */
class MirrorContractTest extends CopyContract {
    private static final Pattern ADVICE = Pattern.compile("'quorate (slots [^']*)'");

    @Override
    Mirror begin(Shard source, Pace pace) {
        return new Mirror(source);
    }

    @Override
    Optional<String> whyNeverRestored() {
        return Optional.of("the target of a mirror serves all the time, and has its own declarations");
    }

    /** The command makes the first copy itself. */
    @Override
    boolean fillsInTheBackground() {
        return false;
    }

    private static CopyAnswer mirror(Shard from, Shard to, String options) {
        return from.command("mirror %s " + to.site().servers() + " --once --into " + to.name() + options);
    }

    /** Runs the first command on slots that a refusal advises, and then the mirror under the name of the slot that it creates. */
    private static void followAdvice(CopyAnswer refusal, Shard from, Shard to) {
        followAdvice(refusal, from, to, "");
    }

    private static void followAdvice(CopyAnswer refusal, Shard from, Shard to, String options) {
        assertThat(refusal.isRefused()).as("%s", refusal).isTrue();
        String name = "for-" + to.name() + "-" + from.name();
        String step = ADVICE.matcher(refusal.run().out())
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError("no advice in " + refusal))
                .group(1);
        from.command(step.replace("NAME", name)).required();
        mirror(from, to, options + " --name " + name).required();
    }

    @Test
    void neitherASecondNorARestoredTargetTakesTheEntriesOfTheFirst() {
        Shard source = newSource();
        Mirror first = begin(source, Pace.PROMPT);
        Shard second = Shard.create(sites.away(), sites.newName());
        Shard restored = restoredFromBackup(first.target);
        source.put("late");

        followAdvice(mirror(source, second, ""), source, second);
        followAdvice(mirror(source, restored, ""), source, restored);

        first.update();
        assertThat(List.of(first.target, second, restored))
                .allMatch(target -> target.keys().contains("late"));
    }

    @Test
    void aTargetThatWasCreatedAgainIsNotTakenForComplete() {
        Shard source = newSource();
        Mirror mirror = begin(source, Pace.PROMPT);
        source.put("late");
        mirror.update();
        mirror.target.remove();

        assertThat(mirror(source, Shard.create(sites.away(), source.name()), "").isRefused())
                .isTrue();
    }

    @Test
    void aSplitSourceDeliversItsRestAndItsHalvesContinueWithoutAGap() {
        Shard source = newSource();
        Mirror mirror = begin(source, Pace.PROMPT);
        source.put("rest");
        source.site().apply("routes: {r: {hash: [" + source.name() + "]}}");
        source.command("shards split %s --yes").required();
        List<String> keys = List.of("k1", "k2", "k3", "k4");
        keys.forEach(key -> source.site().run("kv put r " + key + " v"));

        assertThat(mirror(source, mirror.target, "").isRefused()).isTrue();
        assertThat(mirror.keys()).contains("rest");

        for (String suffix : List.of("-a", "-b")) {
            Shard half = new Shard(source.site(), source.name() + suffix);
            followAdvice(mirror(half, mirror.target, ""), half, mirror.target);
        }
        assertThat(mirror.keys()).containsAll(keys);
    }

    @Test
    void eachHalfOfASplitTargetGetsItsKeysThroughItsOwnSlot() {
        Shard source = newSource();
        Shard target = begin(source, Pace.PROMPT).target;
        target.site().apply("routes: {halves: {hash: [" + target.name() + "]}}");
        target.command("shards split %s --yes").required();
        source.put("k1", "k2", "k3", "k4");

        List<String> arrived = new ArrayList<>();
        for (String suffix : List.of("-a", "-b")) {
            Shard half = new Shard(target.site(), target.name() + suffix);
            followAdvice(mirror(source, half, ""), source, half);
            arrived.addAll(half.keys());
            assertThat(half.findings()).doesNotContain(Code.POSSIBLE_LOSS);
        }

        assertThat(arrived).containsExactlyInAnyOrderElementsOf(source.keys());
    }

    @Test
    void aRestoredSourceReportsWhatOnlyTheTargetHasInItsOwnCluster() {
        Shard source = newSource();
        Mirror mirror = begin(source, Pace.PROMPT);
        Shard restored = mirror.twin();
        source.put("late");
        mirror.update();

        assertThat(mirror.refuses(restored)).isTrue();

        assertThat(restored.command("losses list").run().out())
                .contains("shard " + source.name() + " is a restored copy");
        assertThat(mirror.target.findings()).doesNotContain(Code.POSSIBLE_LOSS);
    }

    @Test
    void theChangesThatAPromotionOfItsSourceLeavesBehindAreAFinding() {
        Shard source = newSource();
        Mirror mirror = begin(source, Pace.PROMPT);
        Shard standby = new Shard(sites.staging(), source.name());
        standby.command("standby create %s --replicas 1").required();
        source.command("standby attach %s " + standby.site().servers() + " --wait")
                .required();
        source.put("late");
        standby.command("standby promote %s --yes").required();

        assertThat(mirror(standby, mirror.target, "").isRefused()).isTrue();
        assertThat(mirror.target.findings()).contains(Code.POSSIBLE_LOSS);
    }

    @Test
    void keysGoBothWaysOnceAndWhatCameFromTheOtherSideGoesNoFurther() {
        Shard a = newSource();
        Shard b = Shard.create(sites.away(), a.name());
        Runnable exchange = () -> {
            mirror(a, b, " --prefix a/").required();
            mirror(b, a, " --prefix b/").required();
        };
        a.put("a/before");
        exchange.run();
        a.put("a/1", "a/2", "other");
        a.command("kv delete %s a/2").required();
        b.put("b/1");
        assertThat(a.command("kv cas %s a/failed --expect nothing --set wrong").isRefused())
                .isTrue();
        exchange.run();
        assertThat(b.keys()).containsExactlyInAnyOrder("a/before", "a/1", "b/1");
        assertThat(a.keys()).containsExactlyInAnyOrder("early", "a/before", "a/1", "other", "b/1");

        exchange.run();
        List<Long> ends = List.of(a.end(), b.end());
        exchange.run();
        assertThat(List.of(a.end(), b.end())).as("the two fall silent").isEqualTo(ends);

        a.put("a/3");
        a.command("kv delete %s a/1").required();
        a.put("c/1");
        followAdvice(mirror(a, b, " --prefix c/"), a, b, " --prefix c/");
        assertThat(mirror(a, b, " --prefix a/ --operation put").required().run().err())
                .contains("drops all changes but");
        assertThat(b.keys()).containsExactlyInAnyOrder("a/before", "a/1", "a/3", "b/1", "c/1");
    }

    final class Mirror implements Copy {
        private final Shard source;
        private final Shard target;

        Mirror(Shard source) {
            this.source = source;
            this.target = Shard.create(sites.away(), source.name());
            update();
        }

        @Override
        public String noun() {
            return "mirror";
        }

        @Override
        public void update() {
            mirror(source, target, "").required();
        }

        @Override
        public Set<String> keys() {
            return target.keys();
        }

        @Override
        public Shard stranger() {
            return Shard.create(sites.staging(), source.name());
        }

        @Override
        public Shard twin() {
            return restoredFromBackup(source);
        }

        /** A slot that a refusal left behind would retain the rival's log for ever. */
        @Override
        public boolean refuses(Shard rival) {
            return mirror(rival, target, "").isRefused() && rival.slot("mirror").isEmpty();
        }

        @Override
        public CopyAnswer stop() {
            return source.command("slots drop %s mirror --yes");
        }

        @Override
        public Shard dependsOn() {
            return source;
        }

        @Override
        public void damage() {
            stop().required();
        }

        @Override
        public Image image() throws IOException {
            return Image.ofNode(target.site());
        }

        @Override
        public void run() {
            assertThat(mirror(source, target, "").isRefused())
                    .as("the mirror stops at the gap")
                    .isTrue();
        }

        @Override
        public Shard reporter() {
            return target;
        }

        @Override
        public Set<Code> alarms() {
            return Set.of(Code.POSSIBLE_LOSS);
        }

        @Override
        public boolean admitsShortRestore() {
            throw new AssertionError(whyNeverRestored().orElseThrow());
        }

        @Override
        public List<Restored> restores() {
            throw new AssertionError(whyNeverRestored().orElseThrow());
        }
    }
}
