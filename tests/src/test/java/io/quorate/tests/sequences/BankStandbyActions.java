package io.quorate.tests.sequences;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.tests.simulation.RuleViolation;
import java.util.List;
import java.util.stream.Stream;

/** Gives each shard of the bank a standby, and moves the bank to the other site: in order, or after the loss of its own. */
final class BankStandbyActions {
    static final List<Action> ALL = List.of(
            BankActions.onBank(
                    "bank-standbys",
                    2,
                    (world, bank) -> Choices.when(!bank.hasStandbys, Stream.of("")),
                    (world, bank, step) -> create(world, bank)),
            BankActions.onBank(
                    "bank-promote",
                    10,
                    (world, bank) -> Choices.when(bank.hasStandbys, bank.shards().stream()),
                    (world, bank, step) -> promote(world, bank, step.argument(0))),
            BankActions.onBank(
                    "bank-switchover",
                    4,
                    (world, bank) -> Choices.when(bank.hasStandbys, Stream.of("")),
                    (world, bank, step) -> switchOver(world, bank)));

    private BankStandbyActions() {}

    private static Site secondary(World world, Bank bank) {
        return bank.site == world.main ? world.remote : world.main;
    }

    private static void create(World world, Bank bank) {
        if (!world.remote.exists()) {
            world.init(world.remote, 1, 1);
        }
        for (String shard : bank.shards()) {
            BankActions.insist(
                    world,
                    world.remote,
                    "standby create %s --application %s --consensus %s --replicas 1",
                    shard,
                    BankApplication.NAME,
                    bank.site.placement(shard).orElseThrow().engine());
        }
        attach(world, bank);
        bank.hasStandbys = true;
    }

    /** Waits until the standbys have all that was written before. */
    private static void attach(World world, Bank bank) {
        for (String shard : bank.shards()) {
            BankActions.insist(
                    world,
                    bank.site,
                    "standby attach %s %s",
                    shard,
                    secondary(world, bank).addresses());
        }
        bank.shards().forEach(shard -> awaitShipped(world, bank, shard));
    }

    private static void awaitShipped(World world, Bank bank, String shard) {
        long wanted = StandbyActions.lsn(bank.site, shard);
        RuleViolation.check(
                Waiting.until(Waiting.LIMIT, () -> StandbyActions.lsn(secondary(world, bank), shard) >= wanted),
                Rule.THERE_IS_A_WAY_ON,
                () -> "the standby of " + shard + " does not reach entry " + wanted);
    }

    /**
     * One standby lags when the site is lost. The lost site then returns,
     * and its shards become the standbys.
     */
    private static void promote(World world, Bank bank, String lagging) {
        Site lost = bank.site;
        BankActions.insist(world, lost, "slots pause %s standby", lagging);
        bank.trade();
        bank.shards().stream()
                .filter(shard -> !shard.equals(lagging))
                .forEach(shard -> awaitShipped(world, bank, shard));
        List<Machine> machines = lost.up().toList();
        machines.forEach(world::stop);
        bank.pause();
        bank.site = secondary(world, bank);
        bank.wentBack = true;
        bank.shards().forEach(shard -> BankActions.insist(world, bank.site, "standby promote %s --yes", shard));
        BankActions.declare(world, bank);
        bank.trade();
        BankChecks.check(world, bank);
        machines.forEach(world::start);
        world.settle();
        bank.trade();
        bank.shards().forEach(shard -> rejoin(world, lost, shard));
        attach(world, bank);
    }

    /** A former primary that has nothing to save is refused, and only needs to be attached. */
    private static void rejoin(World world, Site site, String shard) {
        RuleViolation.check(
                Waiting.until(Waiting.LIMIT, () -> site.refresh() && site.isStandby(shard))
                        && Waiting.until(Waiting.LIMIT, () -> {
                            Reply reply = world.run(
                                    site, "standby rejoin %s --save %s --yes", shard, world.newPath("rejoin"));
                            return reply.ok() || reply.code() == ExitCode.REFUSED.status();
                        }),
                Rule.THERE_IS_A_WAY_ON,
                () -> "the former primary of " + shard + " cannot rejoin");
    }

    /** The shards move one by one, so the messages between the sites wait meanwhile. None may be lost. */
    private static void switchOver(World world, Bank bank) {
        Site successor = secondary(world, bank);
        for (String shard : bank.shards()) {
            BankActions.insist(world, bank.site, "standby switchover %s %s --yes", shard, successor.seeds());
        }
        bank.pause();
        bank.site = successor;
        BankActions.declare(world, bank);
        bank.trade();
    }
}
