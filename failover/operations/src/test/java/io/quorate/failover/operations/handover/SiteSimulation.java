package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.ModelSite.SECOND;
import static io.quorate.failover.operations.handover.ModelSite.SHARD;

import io.quorate.failover.operations.handover.ModelSite.Finding;
import io.quorate.failover.operations.handover.SafetyRules.Rule;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.Advice;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.FindingsText;
import io.quorate.topology.ShardId;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One seed: random commands and faults on three sites, and then an operator who takes the steps that the status advises. */
final class SiteSimulation {
    private static final int STEPS = 30;
    private static final int MOST_ADVISED_STEPS = 100;

    /** The first shard is at a site that runs. */
    private record Action(String name, BiPredicate<ModelReplica, ModelSite> effect) {}

    /** The commands and faults that took effect, and the states that a side was in. */
    final Set<String> outcomes = new TreeSet<>();

    private final long seed;
    private final ModelSites sites;
    private final SiteRules rules;
    private final SiteCommands commands;
    private final SiteBackups backups;
    private final List<Action> actions = new ArrayList<>();
    private final Map<Finding, Integer> nextSteps = new HashMap<>();

    SiteSimulation(long seed) {
        this.seed = seed;
        this.sites = new ModelSites(seed);
        this.rules = sites.rules;
        this.commands = new SiteCommands(sites);
        this.backups = new SiteBackups(sites);
        addCommands();
        addFaults();
    }

    private void add(String name, int weight, BiPredicate<ModelReplica, ModelSite> effect) {
        // Each seed leaves some actions out and favors others, which gives long runs of the same few.
        int factor = List.of(0, 1, 1, 3).get(sites.world.random.nextInt(4));
        actions.addAll(Collections.nCopies(weight * factor, new Action(name, effect)));
    }

    /** Adds an action on a shard and one of its standbys. */
    private void addForStandby(String name, int weight, BiPredicate<ModelReplica, ModelReplica> effect) {
        add(name, weight, (shard, other) -> {
            List<ModelReplica> standbys = shard.shard().slots.values().stream()
                    .flatMap(slot -> sites.receiverOf(shard, slot).stream())
                    .toList();
            if (standbys.isEmpty()) {
                return false;
            }
            ModelReplica standby = pick(standbys);
            sites.trace.set(sites.trace.size() - 1, name + " " + shard + " " + standby);
            return effect.test(shard, standby);
        });
    }

    private void addCommands() {
        add("put a file", 1, (shard, other) -> commands.putFile(shard));
        add("attach", 8, (shard, other) -> commands.attach(shard, other, shard.id));
        add("attach a second standby", 2, (shard, other) -> commands.attach(shard, other, SECOND));
        add("attach a standby beside", 1, (shard, other) -> commands.attach(shard, shard.site, SECOND));
        add(
                "attach a half to an old standby",
                1,
                (shard, other) -> !shard.id.equals(SHARD) && commands.attach(shard, other, SHARD));
        addForStandby("detach", 3, commands::detach);
        addForStandby("drill", 2, commands::drill);
        addForStandby("switch over", 6, commands::switchOver);
        addForStandby("set an arbiter", 8, commands::setArbiter);
        add("remove an arbiter", 1, (shard, other) -> !shard.guard().isAbsent() && sites.arbiter.remove(shard, false));
        add("promote", 6, (shard, other) -> commands.promote(shard));
        add("promote itself", 8, (shard, other) -> commands.promoteItself(shard));
        add("split", 2, (shard, other) -> commands.split(shard));
        add("remove", 1, (shard, other) -> commands.remove(shard));
        add("back up", 2, (shard, other) -> backups.backUp(shard.site));
        add("restore", 8, (shard, other) -> other.up && backups.restore(other));
        add("rejoin", 4, (shard, other) -> new SiteRejoin(shard, () -> {}).run(false, false));
        add(
                "rejoin beside a promotion",
                4,
                (shard, other) -> new SiteRejoin(shard, () -> race(shard)).run(false, true));
        add("follow advice", 2, (shard, other) -> takeAdvisedStep());
    }

    private void addFaults() {
        add("recover", 2, (shard, other) -> commands.recover(shard));
        add("cut", 3, (shard, other) -> shard.site.cutOffFrom.add(other) && other.cutOffFrom.add(shard.site));
        add("heal", 3, (shard, other) -> shard.site.cutOffFrom.remove(other) && other.cutOffFrom.remove(shard.site));
        add(
                "cut or heal the arbiter",
                1,
                (shard, other) -> sites.arbiter.cutOff.add(other) || sites.arbiter.cutOff.remove(other));
        add("stop", 2, (shard, other) -> stop(other, false));
        add("lose", 1, (shard, other) -> sites.world.oneIn(2) && stop(other, true));
        add(
                "lose a successor",
                3,
                (shard, other) -> shard.isFormerPrimary()
                        && other.all().stream().anyMatch(ModelReplica::isPrimary)
                        && stop(other, true));
        add("start", 8, (shard, other) -> start(other));
        add("come back empty", 1, (shard, other) -> comeBackEmpty(other));
    }

    private void race(ModelReplica former) {
        if (sites.world.oneIn(4) && commands.promote(former)) {
            sites.trace.add("  promoted meanwhile");
            commands.write(former.site);
        }
    }

    private boolean stop(ModelSite site, boolean forever) {
        if (site.lost) {
            return false;
        }
        site.up = false;
        site.lost = forever;
        site.all().forEach(replica -> replica.shard().slots.values().forEach(slot -> slot.introduced = false));
        rules.acceptDestruction();
        return true;
    }

    private boolean start(ModelSite site) {
        if (site.up || site.lost) {
            return false;
        }
        site.start();
        return true;
    }

    /** A lost site returns without its disks, and bootstraps the shard again. */
    private boolean comeBackEmpty(ModelSite lost) {
        if (!lost.lost || lost.isForeign) {
            return false;
        }
        int index = sites.all.indexOf(lost);
        ModelSite site = new ModelSite(sites, new ModelCluster(index + 1, 2));
        site.isForeign = true;
        sites.all.set(index, site);
        ModelReplica shard = site.create(SHARD, false);
        shard.isCopy = true;
        shard.successors = lost.find(SHARD).stream()
                .flatMap(former -> sites.replicas().stream()
                        .filter(other -> former.slotTo(other).isPresent()
                                && other.neighbors().isAttached()
                                && other.neighbors()
                                        .own()
                                        .linkOf(other.member().side())
                                        .orElseThrow()
                                        .attachment()
                                        .primary()
                                        .equals(former.member().side())))
                .collect(Collectors.toSet());
        site.start();
        return true;
    }

    void run() {
        try {
            sites.all.forEach(ModelSite::start);
            ModelReplica first = sites.all.get(0).create(SHARD, false);
            commands.write(first.site);
            commands.attach(first, sites.all.get(1), SHARD);
            if (sites.world.oneIn(3)) {
                commands.attach(first, sites.all.get(2), SHARD);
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
        List<ModelReplica> shards = sites.replicas().stream()
                .filter(replica -> !replica.site.isForeign)
                .toList();
        for (int attempt = 0; attempt < 10 && !shards.isEmpty(); attempt++) {
            ModelReplica shard = pick(shards);
            ModelSite other =
                    pick(sites.all.stream().filter(any -> any != shard.site).toList());
            Action action = pick(actions);
            if (attempt(
                    action.name() + " " + shard + " " + other,
                    () -> action.effect().test(shard, other))) {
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
        rules.checkLeases();
        if (done) {
            sites.replicas()
                    .forEach(replica -> outcomes.add(replica.neighbors().state().name()));
        }
        if (!done && sites.trace.size() == lines + 1) {
            sites.trace.remove(lines);
        }
        return done;
    }

    private void heal() {
        sites.trace.add("all links and all remaining sites are back");
        sites.all.forEach(site -> site.cutOffFrom.clear());
        sites.arbiter.cutOff.clear();
        sites.all.forEach(this::start);
        nextSteps.clear();
        for (int step = 0; takeAdvisedStep(); step++) {
            Rule.THERE_IS_A_WAY_ON.check(step < MOST_ADVISED_STEPS, () -> "these findings stay: " + sites.findings());
        }
    }

    /** Takes steps until one is a command, and returns false if there is no finding. A step that gives up data waits for the others. */
    private boolean takeAdvisedStep() {
        sites.settle();
        List<Finding> findings = sites.findings();
        rules.checkSettled();
        nextSteps.keySet().retainAll(findings);
        for (int skipped = 0; skipped < MOST_ADVISED_STEPS && !findings.isEmpty(); skipped++) {
            Finding finding = Collections.min(
                    findings,
                    Comparator.comparing((Finding it) ->
                                    nextSteps.getOrDefault(it, 0) / it.actions().size())
                            .thenComparing(it -> nextStepOf(it).givesUpData()));
            NextAction action = nextStepOf(finding);
            nextSteps.merge(finding, 1, Integer::sum);
            if (action.kind() == NextAction.Kind.COMMAND) {
                String words = String.join(" ", action.command());
                if (attempt(finding.site() + " " + finding.subject() + ": " + words, () -> carryOut(finding, action))) {
                    outcomes.add("advised " + String.join(" ", action.command().subList(0, 2)));
                }
                break;
            }
        }
        return !findings.isEmpty();
    }

    private NextAction nextStepOf(Finding finding) {
        return finding.actions()
                .get(nextSteps.getOrDefault(finding, 0) % finding.actions().size());
    }

    /** Reads the command and its warning from the text that the status prints. */
    private boolean carryOut(Finding finding, NextAction action) {
        ModelSite site = finding.site();

        List<String> printed = FindingsText.lines(
                List.of(new ClusterFinding(ClusterFinding.Code.UNKNOWN, "", "", finding.subject(), List.of(action))),
                Advice.UNADDRESSED);
        List<String> words = printed.stream()
                .map(line -> line.replaceFirst("^ +(1\\. )?", ""))
                .filter(line -> line.startsWith("quorate "))
                .flatMap(line -> Stream.of(line.split(" ")).skip(1))
                .toList();
        boolean givesUpData = printed.stream().anyMatch(line -> line.contains("MAY GIVE UP DATA"));
        Optional<ModelReplica> shard = site.all().stream()
                .filter(replica -> replica.id.value().equals(words.get(2)))
                .findAny();
        boolean done = carryOut(site, shard, words);
        if (givesUpData) {
            rules.acceptDestruction();
        }
        if (givesUpData && done && List.of("drop", "detach").contains(words.get(1))) {
            sites.replicas().stream()
                    .filter(other -> other.isStandby()
                            && shard.orElseThrow().slotTo(other).isEmpty())
                    .forEach(other -> rules.giveUpWhatOnlyItHas(other, shard.orElseThrow()));
        }
        return done;
    }

    private boolean carryOut(ModelSite site, Optional<ModelReplica> shard, List<String> words) {
        String last = words.get(words.size() - 1);
        return switch (words.get(0) + " " + words.get(1)) {
            case "standby promote" -> promoteOrRemove(shard.orElseThrow());
            case "standby rejoin" ->
                new SiteRejoin(shard.orElseThrow(), () -> {})
                        .run(words.contains("--set-aside"), words.contains("--drop-files"));
            case "standby attach" -> attach(shard.orElseThrow(), words);
            case "standby detach", "slots drop" -> commands.detach(shard.orElseThrow(), last);
            case "standby arbiter" ->
                sites.arbiter.remove(site.find(new ShardId(words.get(3))).orElseThrow(), words.contains("--force"));
            case "standby demote" -> last.equals("{outdated}") ? demoteAndRejoin(site) : giveUp(sites.at(last));
            case "shards remove" -> commands.remove(shard.orElseThrow());
            case "losses acknowledge" -> site.losses.removeIf(loss -> loss.id().equals(last));
            default -> throw new AssertionError("the operator does not know " + words);
        };
    }

    /** The advice is for the loss of a primary. An operator who sees one in the same cluster keeps the standby's data, and removes it. */
    private boolean promoteOrRemove(ModelReplica standby) {
        if (!SiteCommands.hasPrimaryBeside(standby)) {
            return commands.promote(standby);
        }
        standby.site.kept.addAll(standby.shard().rows);
        return commands.remove(standby);
    }

    private boolean attach(ModelReplica named, List<String> words) {
        if (words.contains("{primary}")) {
            return sites.replicas().stream()
                    .anyMatch(other -> !other.isCopy
                            && other.range == named.range
                            && commands.attach(other, named.site, named.id));
        }
        ModelSite site = words.get(3).equals("{standby}") ? named.site : sites.at(words.get(3));
        ShardId name = new ShardId(words.get(words.indexOf("--as") + 1));
        return words.contains("--name")
                ? commands.attach(named, site, name, words.get(words.indexOf("--name") + 1))
                : commands.attach(named, site, name);
    }

    /** The finding leaves it to the operator which side is outdated. A shard with files cannot be demoted. */
    private boolean demoteAndRejoin(ModelSite site) {
        List<ModelReplica> writers =
                site.all().stream().filter(ModelReplica::isPrimary).toList();
        if (writers.stream().anyMatch(writer -> writer.isCopy || writer.hasFiles() || !hasRival(writer))) {
            return giveUp(site);
        }
        List<ModelReplica> reported = writers.stream()
                .filter(writer -> !SiteCommands.demote(writer).isEmpty())
                .toList();
        Rule.NO_SILENT_LOSS.check(
                writers.isEmpty() || !reported.isEmpty(), () -> "the demotion of " + writers + " reports nothing");
        for (ModelReplica demoted : reported) {
            Rule.THERE_IS_A_WAY_ON.check(
                    new SiteRejoin(demoted, () -> {}).run(false, false)
                            || new SiteRejoin(demoted, () -> {}).run(true, false),
                    () -> demoted + " was demoted, and cannot rejoin");
            outcomes.add("rejoin after a demotion");
        }
        rules.standbys.clear();
        return !writers.isEmpty() && reported.equals(writers) || giveUp(site);
    }

    private boolean hasRival(ModelReplica writer) {
        return sites.replicas().stream()
                .anyMatch(other ->
                        other.site != writer.site && other.servesClients() && other.range.overlaps(writer.range));
    }

    private boolean giveUp(ModelSite site) {
        site.all().forEach(replica -> site.kept.addAll(replica.shard().rows));
        rules.standbys.clear();
        site.all().forEach(commands::remove);
        return true;
    }
}
