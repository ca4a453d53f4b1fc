package io.quorate.tests.sequences;

import io.quorate.tests.simulation.RuleViolation;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Backs the bank up during transfers, and takes one of its shards back to a backup or to a time. */
final class BankBackupActions {
    static final List<Action> ALL = List.of(
            BankActions.onBank("bank-backup", 8, BankBackupActions::kinds, BankBackupActions::backUp),
            BankActions.onBank(
                    "bank-restore",
                    8,
                    (world, bank) -> Choices.when(
                            !bank.hasStandbys,
                            bank.backup.stream()
                                    .flatMap(backup -> backup.shards().stream())
                                    .filter(bank.shards()::contains)),
                    (world, bank, step) -> restore(world, bank, step.argument(0))),
            BankActions.onBank(
                    "bank-rewind",
                    3,
                    (world, bank) -> Choices.when(!bank.hasStandbys, bank.shards().stream()),
                    (world, bank, step) -> rewind(world, bank, step.argument(0))));

    private BankBackupActions() {}

    /** A backup that is not scheduled may meet the kill of a shard's leader, or its split. */
    private static Stream<String> kinds(World world, Bank bank) {
        return Stream.of(
                        Stream.of("", "scheduled"),
                        bank.shards().stream().map(shard -> "kill " + shard),
                        BankActions.splittable(bank).map(shard -> "split " + shard))
                .flatMap(kinds -> kinds);
    }

    /** Each backup is verified, and is restored as a whole into an empty cluster. */
    private static void backUp(World world, Bank bank, OperatorStep step) {
        List<String> before = bank.shards();
        Path place = world.newPath(NodeMain.SCHEDULED + "/backup");
        if (step.arguments().isEmpty()) {
            BankActions.insist(world, bank.site, "backup create %s", place);
        } else if (step.argument(0).equals("scheduled")) {
            RuleViolation.check(
                    BackupActions.schedule(world, bank.site, place),
                    Rule.THERE_IS_A_WAY_ON,
                    () -> "the schedule makes no backup of the bank");
            BankActions.insist(world, bank.site, "backup schedule --remove --yes");
        } else {
            createDisturbed(world, bank, place, step);
        }
        bank.pause();
        bank.backup = Optional.of(new Bank.Backup(
                place, before.stream().filter(bank.shards()::contains).toList()));
        Reply verified = Reply.of("backup verify " + place);
        world.trace("  $ backup verify " + place + " => " + verified.code() + "\n" + verified.text());
        BankChecks.require(verified.ok(), "the backup fails its verification: " + verified.text());
        drill(world, bank, place);
    }

    /** The backup may fail, and is then made again. */
    private static void createDisturbed(World world, Bank bank, Path place, OperatorStep step) {
        Reply started = world.run(bank.site, "backup create %s --detach --json", place);
        String operation = started.json().path("operation").asString();
        RuleViolation.check(
                started.ok() && !operation.isEmpty(),
                Rule.THERE_IS_A_WAY_ON,
                () -> "no backup of the bank begins: " + started.text());
        if (step.argument(0).equals("kill")) {
            BankActions.killLeader(world, bank, step.argument(1));
        } else {
            BankActions.split(world, bank, step.argument(1));
        }
        Waiting.until(
                Waiting.LIMIT,
                () -> Set.of("done", "aborted", "failed")
                        .contains(HandOverActions.stateOf(world, bank.site, operation)));
        if (!HandOverActions.stateOf(world, bank.site, operation).equals("done")) {
            BankActions.insist(world, bank.site, "backup create %s", place);
        }
    }

    /** The bank has no arbiter, so that site is free for the copy. */
    private static void drill(World world, Bank bank, Path place) {
        Site site = world.arbiter;
        world.init(site, 1, 1);
        RuleViolation.check(
                Waiting.until(
                        Waiting.LIMIT,
                        () -> BackupActions.isDone(world.run(site, "backup restore %s --independent", place))),
                Rule.THERE_IS_A_WAY_ON,
                () -> "the backup of the bank cannot be restored");
        BankChecks.checkCopy(world, bank.books, site);
        world.writers.remove(site.label);
        for (Machine machine : site.machines) {
            world.stop(machine);
            Disk.delete(machine.directory);
            machine.forget();
        }
        site.forget();
    }

    static void restore(World world, Bank bank, String shard) {
        Path place = bank.backup.orElseThrow().place();
        remove(world, bank, shard);
        RuleViolation.check(
                Waiting.until(
                        Waiting.LIMIT,
                        () -> BackupActions.isDone(world.run(bank.site, "backup restore %s --only %s", place, shard))),
                Rule.THERE_IS_A_WAY_ON,
                () -> "the backup of " + shard + " cannot be restored");
        bank.trade();
    }

    private static void rewind(World world, Bank bank, String shard) {
        Path place = world.newPath("archive");
        List<Machine> members = bank.site.members(shard);
        BankActions.insist(world, bank.site, "archive start %s %s %s", shard, place, ArchiveActions.OPTIONS);
        Waiting.until(
                Waiting.LIMIT,
                () -> world.run(bank.site, "standby list %s", shard).text().contains("has entry"));
        bank.trade();
        Instant time = Instant.now();
        bank.trade();
        remove(world, bank, shard);
        BankActions.insist(
                world, bank.site, "restore %s --archive %s --to-time %s --nodes %s", shard, place, time, members);
        bank.trade();
    }

    /** The other shards go on sending to it. */
    private static void remove(World world, Bank bank, String shard) {
        bank.wentBack = true;
        BankActions.insist(world, bank.site, "shards remove %s --yes --force", shard);
    }
}
