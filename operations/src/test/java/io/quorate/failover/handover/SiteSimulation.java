package io.quorate.failover.handover;

import static io.quorate.failover.handover.ModelSite.SHARD;

import io.quorate.failover.handover.ModelSite.Finding;
import io.quorate.failover.handover.SafetyRules.Rule;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.Advice;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.FindingsText;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.wal.ship.ShardGuard;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** One seed: random commands and faults on three sites, and then an operator who takes the steps that the status advises. */
final class SiteSimulation {
    private static final int STEPS = 30;
    private static final int MOST_ADVISED_STEPS = 100;

    private record Action(String name, BiPredicate<ModelSite, ModelSite> effect) {}

    /** The commands and faults that took effect. */
    final Set<String> outcomes = new TreeSet<>();

    private final long seed;
    private final ModelSites sites;
    private final SiteRules rules;
    private final SiteCommands commands;
    private final List<Action> actions = new ArrayList<>();
    private final Map<Finding, Integer> nextSteps = new HashMap<>();

    SiteSimulation(long seed) {
        this.seed = seed;
        this.sites = new ModelSites(seed);
        this.rules = sites.rules;
        this.commands = new SiteCommands(sites);
        addCommands();
        addFaults();
    }

    private void add(String name, int weight, BiPredicate<ModelSite, ModelSite> effect) {
        actions.addAll(Collections.nCopies(weight, new Action(name, effect)));
    }

    private void addCommands() {
        add("put a file", 2, (site, other) -> commands.putFile(site));
        add("attach", 8, commands::attach);
        add("detach", 3, (site, other) -> commands.detach(site, commands.slotFor(site, other)));
        add("promote", 4, (site, other) -> commands.promote(site));
        add("promote itself", 3, (site, other) -> commands.promoteItself(site));
        add("drill", 2, commands::drill);
        add("switch over", 6, commands::switchOver);
        add("split", 2, (site, other) -> commands.split(site));
        add("remove", 1, (site, other) -> commands.remove(site));
        add("back up", 4, (site, other) -> commands.backUp(site));
        add("restore", 3, (site, other) -> commands.restore(site));
        add("rejoin", 4, (site, other) -> commands.rejoin(site, false, false, () -> {}));
        add("rejoin beside a promotion", 4, (site, other) -> commands.rejoin(site, false, true, () -> race(site)));
        add("follow advice", 3, (site, other) -> takeAdvisedStep());
    }

    private void addFaults() {
        add("recover", 2, (site, other) -> commands.recover(site));
        add("cut", 3, (site, other) -> site.cutOffFrom.add(other) && other.cutOffFrom.add(site));
        add("heal", 3, (site, other) -> site.cutOffFrom.remove(other) && other.cutOffFrom.remove(site));
        add("stop", 2, (site, other) -> stop(other, false));
        add("lose", 1, (site, other) -> stop(other, true));
        add(
                "lose a successor",
                6,
                (site, other) ->
                        site.shard().flatMap(shard -> shard.standing().fork()).isPresent()
                                && other.isPrimary()
                                && stop(other, true));
        add("start", 4, (site, other) -> start(other));
    }

    private void race(ModelSite site) {
        if (sites.world.oneIn(4) && commands.promote(site)) {
            sites.trace.add("  promoted meanwhile");
            commands.write(site);
        }
    }

    private boolean stop(ModelSite site, boolean forever) {
        if (site.lost) {
            return false;
        }
        site.up = false;
        site.lost = forever;
        site.shards().forEach(shard -> shard.slots.values().forEach(slot -> slot.introduced = false));
        rules.acceptDestruction();
        return true;
    }

    private boolean start(ModelSite site) {
        if (site.up || site.lost) {
            return false;
        }
        site.up = true;
        sites.callPartners(site);
        return true;
    }

    void run() {
        try {
            ModelSite first = sites.all.get(0);
            first.cluster.create(SHARD, false);
            rules.promotedLast = Optional.of(first);
            commands.write(first);
            commands.attach(first, sites.all.get(1));
            if (sites.world.oneIn(2)) {
                commands.attach(first, sites.all.get(2));
            }
            for (int step = 0; step < STEPS; step++) {
                step();
            }
            heal();
            rules.checkHealthy();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    e.getMessage() + "\nreplay with -Dquorate.seed=" + seed + " -Dquorate.seeds=1\n" + sites.describe(),
                    e);
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(sites.world.random.nextInt(choices.size()));
    }

    /** Draws actions until one takes effect. */
    private void step() {
        sites.running().forEach(commands::write);
        sites.drift();
        for (int attempt = 0; attempt < 10; attempt++) {
            ModelSite site = pick(sites.running());
            ModelSite other = pick(sites.all.stream().filter(any -> any != site).toList());
            Action action = pick(actions);
            if (attempt(action.name() + " " + site + " " + other, () -> action.effect()
                    .test(site, other))) {
                outcomes.add(action.name());
                return;
            }
        }
    }

    private boolean attempt(String line, BooleanSupplier command) {
        int lines = sites.trace.size();
        sites.trace.add(line);
        boolean done = command.getAsBoolean();
        rules.checkNothingDeleted();
        rules.checkNoWrongFence();
        if (!done && sites.trace.size() == lines + 1) {
            sites.trace.remove(lines);
        }
        return done;
    }

    private void heal() {
        sites.trace.add("all links and all remaining sites are back");
        sites.all.forEach(site -> site.cutOffFrom.clear());
        sites.all.forEach(this::start);
        nextSteps.clear();
        for (int step = 0; takeAdvisedStep(); step++) {
            Rule.THERE_IS_A_WAY_ON.check(step < MOST_ADVISED_STEPS, () -> "these findings stay: " + sites.findings());
        }
    }

    /** Takes the next step of one finding, and returns false if there is no finding. A step that gives up data waits for the others. */
    private boolean takeAdvisedStep() {
        sites.settle();
        List<Finding> findings = sites.findings();
        rules.checkNoCopyIsARival();
        nextSteps.keySet().retainAll(findings);
        Optional<Finding> first = findings.stream()
                .min(Comparator.comparing((Finding finding) -> nextSteps.getOrDefault(finding, 0)
                                / finding.actions().size())
                        .thenComparing(finding -> nextStepOf(finding).givesUpData()));
        first.ifPresent(finding -> {
            NextAction action = nextStepOf(finding);
            nextSteps.merge(finding, 1, Integer::sum);
            String words = String.join(" ", action.command());
            if (attempt(finding.site() + " " + finding.subject() + ": " + words, () -> carryOut(finding, action))) {
                outcomes.add("advised "
                        + String.join(" ", action.command().stream().limit(2).toList()));
            }
        });
        return first.isPresent();
    }

    private NextAction nextStepOf(Finding finding) {
        return finding.actions()
                .get(nextSteps.getOrDefault(finding, 0) % finding.actions().size());
    }

    /** Reads the command and its warning from the text that the status prints. */
    private boolean carryOut(Finding finding, NextAction action) {
        ModelSite site = finding.site();
        if (action.kind() != NextAction.Kind.COMMAND) {
            return finding.subject().equals(ClusterFinding.Code.TWO_SIDES.toString()) && giveUp(site);
        }
        List<String> printed = FindingsText.lines(
                List.of(new ClusterFinding(ClusterFinding.Code.UNKNOWN, "", "", finding.subject(), List.of(action))),
                Advice.UNADDRESSED);
        List<String> words = printed.stream()
                .map(line -> line.replaceFirst("^ +(1\\. )?", ""))
                .filter(line -> line.startsWith("quorate "))
                .flatMap(line -> Stream.of(line.split(" ")).skip(1))
                .toList();
        boolean givesUpData = printed.stream().anyMatch(line -> line.contains("MAY GIVE UP DATA"));
        boolean done = carryOut(site, words);
        if (givesUpData) {
            rules.acceptDestruction();
        }
        if (givesUpData && done && List.of("drop", "detach").contains(words.get(1))) {
            sites.all.stream()
                    .filter(other -> other.isStandby() && !sites.shipsTo(site, other))
                    .forEach(other -> rules.giveUpWhatOnlyItHas(other, site));
        }
        return done;
    }

    private boolean carryOut(ModelSite site, List<String> words) {
        String last = words.get(words.size() - 1);
        return switch (words.get(0) + " " + words.get(1)) {
            case "standby promote" -> commands.promote(site);
            case "standby rejoin" ->
                commands.rejoin(site, words.contains("--set-aside"), words.contains("--drop-files"), () -> {});
            case "standby attach" ->
                words.contains("{primary}")
                        ? sites.running().stream().anyMatch(other -> commands.attach(other, site))
                        : commands.attach(site, sites.at(ShipTarget.parse(words.get(3))), last);
            case "standby detach", "slots drop" -> commands.detach(site, last);
            case "standby arbiter" ->
                site.shard().orElseThrow().changeGuard(ShardGuard.ABSENT).isEmpty();
            case "standby demote" -> giveUp(site);
            case "shards remove" -> commands.remove(site);
            case "losses acknowledge" -> site.losses.removeIf(loss -> loss.id().equals(last));
            default -> throw new AssertionError("the operator does not know " + words);
        };
    }

    /** The finding leaves it to the operator which side is outdated. */
    private boolean giveUp(ModelSite site) {
        site.shards().forEach(shard -> site.kept.addAll(shard.rows));
        rules.standbys.clear();
        commands.remove(site);
        site.shards().forEach(half -> half.state = ShardInfo.State.REMOVED);
        return true;
    }
}
