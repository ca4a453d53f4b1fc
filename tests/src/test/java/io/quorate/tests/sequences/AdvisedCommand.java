package io.quorate.tests.sequences;

import io.quorate.cli.command.support.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A command as the status prints it. The operator fills in the words in braces from what it has set up and from the other findings, confirms,
 * and notes what the command has changed. An instance is used once.
 */
final class AdvisedCommand {
    static final String FILE = "{file}";

    private static final Set<String> OF_LOST_NODE = Set.of("node_down", "node_not_serving");
    private static final Set<String> OF_LOST_REPLICA =
            Set.of("replica_damaged", "replica_missing", "replica_unopened", "replica_diverged");

    /** The exit codes for a directory that is no longer a node's, and for one that lacks the replica. */
    private static final Set<Integer> NOTHING_THERE = Set.of(ExitCode.USAGE.status(), ExitCode.NOT_FOUND.status());

    private final World world;
    private final StatusFinding.Subject subject;
    private final List<StatusFinding.Subject> findings;
    private final List<String> words;
    private final boolean givesUpData;
    private final Site site;
    private final Optional<Shard> shard;
    private final Path path;

    AdvisedCommand(World world, Remedies.Step step, List<StatusFinding.Subject> findings) {
        this.world = world;
        this.subject = step.subject();
        this.findings = findings;
        this.words = step.action().command();
        this.givesUpData = step.action().givesUpData();
        this.site = subject.site();
        this.shard =
                world.shards().filter(any -> any.name.equals(subject.shard())).findFirst();
        this.path = world.newPath("advised");
    }

    /** Runs the command, unless the operator lacks a value for it. Returns true if it has written its {@link #FILE}, or found nothing to save. */
    boolean run() {
        if (is("recover")) {
            recover();
            return false;
        }
        if (is("standby promote") && shard.isPresent() && site != shard.get().primary) {
            StandbyActions.promote(world, shard.get());
            return false;
        }
        if (isUnwanted()) {
            return false;
        }
        List<String> filled = new ArrayList<>();
        for (String word : words) {
            Optional<String> value = word.startsWith("{") ? valueOf(word) : Optional.of(word);
            if (value.isEmpty()) {
                world.trace("  the operator has no " + word + " for " + String.join(" ", words));
                return false;
            }
            filled.add(value.get());
        }
        if (is("standby arbiter set")) {
            filled.add(StandbyActions.ARBITER_OPTIONS);
        } else if (is("archive start")) {
            filled.add(ArchiveActions.OPTIONS);
        }
        String line = Reply.confirmed(filled);
        Predicate<WriteLedger.Write> announced = givesUpData ? announcement() : write -> false;
        Reply reply = is("repair") ? RepairActions.repair(world, site, line) : world.run(site, "%s", line);
        if (reply.mayHaveChanged()) {
            world.ledger.announce(announced);
        }
        if (reply.ok()) {
            shard.ifPresent(this::noteChange);
            if (is("nodes replace")) {
                site.named(subject.node()).ifPresent(this::retire);
            }
        }
        boolean saved = words.contains(FILE) && Files.exists(path);
        if (saved) {
            world.ledger.noteSaved(path);
        }
        return saved || words.contains("--data-directory") && NOTHING_THERE.contains(reply.code());
    }

    /** The operator keeps all declared voters, and has one standby for each shard, so the slot's name is never taken by another. */
    private boolean isUnwanted() {
        return is("peers remove") && subject.code().equals("voters_missing")
                || is("standby attach") && words.contains("{standby}") && words.contains("--name");
    }

    private boolean is(String command) {
        return (String.join(" ", words) + " ").startsWith(command + " ");
    }

    private Optional<String> valueOf(String word) {
        return switch (word) {
            case FILE, "{place}" -> Optional.of(path.toString());
            case "{directory}" -> site.named(subject.node()).map(machine -> machine.directory.toString());
            case "{primary}" -> shard.map(known -> known.primary.seeds());
            case "{standby}" -> standby();
            case "{address}" -> address();
            default -> Optional.empty();
        };
    }

    private Optional<String> standby() {
        return shard.map(world::secondary).filter(Site::exists).map(Site::addresses);
    }

    /** A node that has returned empty takes its own place. Any other gives it to a new machine. */
    private Optional<String> address() {
        if (is("standby arbiter")) {
            return Optional.of(world.arbiter).filter(Site::exists).map(Site::seeds);
        }
        if (is("standby")) {
            return standby();
        }
        Optional<Machine> machine = site.named(subject.node())
                .filter(named -> named.isUp() && named.isBlank())
                .or(() -> site.working()
                        .filter(other -> is("peers add")
                                && !site.members(subject.shard()).contains(other))
                        .findFirst())
                .or(() -> site.spare().findFirst());
        machine.ifPresent(world::start);
        return machine.map(Machine::address);
    }

    /** The operator gives up the nodes that status reports as lost, and those whose replica of the shard it reports as lost. */
    private void recover() {
        String name = subject.shard().isEmpty() ? Site.META : subject.shard();
        List<Machine> lost = findings.stream()
                .filter(other -> other.site() == site)
                .filter(other -> OF_LOST_NODE.contains(other.code())
                        || OF_LOST_REPLICA.contains(other.code())
                                && other.shard().equals(name))
                .flatMap(other -> site.named(other.node()).stream())
                .distinct()
                .toList();
        if (lost.isEmpty() || site.working().allMatch(lost::contains)) {
            world.trace("  the operator cannot recover without " + lost);
            return;
        }
        ClusterActions.recover(world, lost);
        lost.forEach(world::start);
    }

    /**
     * Unless it is refused, the step announces the loss of what the finding's shard lacks now. It never permits the deletion of a last
     * copy. A discard announces only what no file has any more, since the rest must have been saved.
     */
    private Predicate<WriteLedger.Write> announcement() {
        Set<WriteLedger.Write> owed = Set.copyOf(world.ledger.owed());
        Set<String> held = new HashSet<>();
        world.shards().forEach(any -> {
            held.addAll(any.files.keySet());
            any.primary
                    .members(any.name)
                    .forEach(member -> member.keys(any.name).ifPresent(held::addAll));
        });
        return write -> owed.contains(write)
                && (subject.shard().isEmpty() || write.shard().equals(subject.shard()))
                && (world.ledger.isDestroyed(write) || !is("salvage discard") && !held.contains(write.key()));
    }

    private void retire(Machine replaced) {

        if (replaced.isUp() && !replaced.isBlank() && !site.isOwn(replaced)) {
            world.stop(replaced);
        }
    }

    /** If the command has ended a protection that the operator wants, the operator sets it up again. */
    private void noteChange(Shard changed) {
        boolean atPrimary = site == changed.primary;
        if (is("shards remove")) {
            noteRemoval(changed);
        } else if (is("standby rejoin")) {
            changed.needsRejoin = false;
            StandbyActions.attach(world, changed);
        } else if (is("standby attach")) {
            changed.attached = true;
            changed.needsRejoin = false;
            StandbyActions.useUsualSlot(world, changed, words);
        } else if (is("standby arbiter set")) {
            changed.hasArbiter = true;
        } else if (is("standby arbiter remove") && changed.hasArbiter) {
            changed.hasArbiter = false;
            changed.arbiterConfirmed = false;
            if (changed.attached) {
                StandbyActions.setArbiter(world, changed);
            }

        } else if (atPrimary) {
            noteChangeAtPrimary(changed);
        }
    }

    private void noteChangeAtPrimary(Shard changed) {
        if (is("archive start")) {
            changed.archive = Optional.of(path);
        } else if (is("archive stop") || is("slots drop " + changed + " archive")) {
            changed.archive = Optional.empty();
            ArchiveActions.start(world, changed);
        } else if (is("standby detach") || is("slots drop " + changed + " standby")) {
            changed.attached = false;
            StandbyActions.replaceStandby(world, changed);
        } else if (is("slots drop " + changed + " " + StateActions.READER)) {
            changed.unread = Optional.empty();
        }
    }

    private void noteRemoval(Shard removed) {
        if (site != removed.primary) {
            removed.attached = false;
            removed.needsRejoin = false;
            return;
        }
        if (removed.attached) {
            StandbyActions.promote(world, removed);
        }
        if (site == removed.primary) {
            world.forget(removed);
        }
    }
}
