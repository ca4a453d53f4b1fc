package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.OnShards;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Upgrade;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogVersions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Raises the versions of a shard's log. */
@Command(
        name = "upgrade",
        description = {
            "Raises the version of the apply function by which a shard's entries are applied.",
            "",
            "The new version is an entry of the log itself: every replica goes over to it at the same entry, so a rolling upgrade "
                    + "cannot make them differ. First restart all nodes with a build that has the new version; until this command "
                    + "they go on with the old one. Refused, naming the member, while one does not have it. It waits for one that does not answer.",
            "",
            "The feature level, which determines what a log may hold, also rises to the newest that all members"
                    + " support. The level of 'meta' applies to the cluster: every node must support it, and older nodes can no"
                    + " longer join. Other shards go above level 10 only as far as 'meta' has, so upgrade it first.",
            "",
            "For a route, it checks all shards before it changes one, and takes them to the same apply version.",
            "",
            "It ends when the members have checkpoints that need no older apply version, and lists what still needs one. Repeat it to continue.",
            "",
            "There is no way back: versions never go down."
        },
        footer = {"  quorate shards upgrade orders --dry-run", "  quorate shards upgrade orders --apply-version 2"})
final class ShardsUpgradeCommand extends OnShards {
    @Option(
            names = "--apply-version",
            paramLabel = "N",
            converter = Converters.Count.class,
            description = "Version to go to. Default: the newest that all members have.")
    private Integer applyVersion;

    @Option(names = "--dry-run", description = "List the members that prevent the upgrade, and change nothing.")
    private boolean dryRun;

    private Optional<Map<ShardId, Upgrade>> ofRoute = Optional.empty();

    private OptionalInt wanted() {
        return applyVersion == null ? OptionalInt.empty() : OptionalInt.of(applyVersion);
    }

    @Override
    protected List<ShardId> beforeRoute(List<ShardId> shards) {
        ofRoute = Optional.of(ask(admin -> admin.upgradeRoute(shard().value(), wanted(), dryRun)));
        return List.copyOf(ofRoute.get().keySet());
    }

    @Override
    public void run() {
        Upgrade answer = ofRoute.map(all -> all.get(shard()))
                .orElseGet(() -> ask(admin -> admin.upgradeShard(shard(), wanted(), dryRun)));
        StringBuilder text = new StringBuilder(text(answer));
        answer.stillNeeded()
                .forEach(
                        need -> text.append(System.lineSeparator()).append("  ").append(need.describe()));
        printResult(answer, text.toString());
    }

    private String text(Upgrade answer) {
        ShardId shard = shard();
        LogVersions before = answer.before();
        LogVersions after = answer.wanted();
        String step = "from apply version " + before.applyVersion() + " to " + after.applyVersion()
                + (before.featureLevel() == after.featureLevel()
                        ? ""
                        : ", and from feature level " + before.featureLevel() + " to " + after.featureLevel());
        if (!answer.objections().isEmpty()) {
            StringBuilder text = new StringBuilder("shard " + shard + " cannot go " + step + ":");
            answer.objections()
                    .forEach(why ->
                            text.append(System.lineSeparator()).append("  ").append(why));
            return text.toString();
        }
        if (answer.raised()) {
            return "shard " + shard + " went " + step + " at lsn "
                    + answer.lsn().orElseThrow();
        }
        return before.equals(after)
                ? "shard " + shard + " is at apply version " + before.applyVersion() + " already"
                : "shard " + shard + " can go " + step;
    }
}
