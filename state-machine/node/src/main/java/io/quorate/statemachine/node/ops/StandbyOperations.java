package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.host.ShardShipping.PrimaryNews;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.stripe.UserFiles;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;

/** Making a primary of a standby, and the reverse; on the shard's leader. Blocking. */
final class StandbyOperations {
    private StandbyOperations() {}

    /** {@code {shard, besides?}}, the latter for a restored copy. Answers with the first entry of the new life, and, where the primary was heard of, how far that was ({@code primary})
     * and how long ago ({@code heardMillis}).
     */
    static JsonNode promote(HostedShard shard, JsonNode arguments, Duration timeout) {
        VersionOperations.checkLeads(shard);
        Optional<PrimaryNews> primary = shard.shipping().primary();
        boolean diverged = shard.shipping().standing().diverged();
        long lsn = VersionOperations.committed(
                shard.shipping()
                        .promote(arguments.path("besides").asBoolean(), timeout)
                        .join(),
                "the standby was promoted");
        ObjectNode answer = write(shard).put("lsn", lsn).put("diverged", diverged);
        primary.ifPresent(news -> answer.put("primary", news.lsn().value())
                .put("heardMillis", news.age().toMillis()));
        return answer;
    }

    /**
     * {@code {shard, successor?, forGood?}}, with the history of who took its place: it takes no more appends, or never again; what follows it
     * gets the rest. Refused if the successor's log does not go on where this one was, or striped files would be left behind.
     */
    static JsonNode demote(HostedShard shard, JsonNode arguments, Duration timeout) {
        VersionOperations.checkLeads(shard);
        if (shard.descriptor().shard().equals(ShardId.METADATA)) {
            throw new AdminException(
                    "REFUSED", "shard meta is the cluster's own; as a standby it would stop all administration");
        }
        Optional<LogHistory> successor = Optional.ofNullable(
                        arguments.path("successor").textValue())
                .map(text -> DescriptorJson.parse(
                        () -> LogHistory.decode(Bytes.wrap(Base64.getDecoder().decode(text)))));
        checkHasNoFiles(shard);
        boolean forGood = successor.isPresent() && arguments.path("forGood").asBoolean();
        AppendOutcome outcome = (forGood
                        ? shard.shipping().succeed(successor.get(), timeout)
                        : shard.shipping().demote(successor, timeout))
                .join();
        long lsn = VersionOperations.committed(outcome, "the shard became a standby");
        return write(shard).put("lsn", lsn);
    }

    /** One that is published just behind this look is not lost either: a standby that has files follows nobody, and is not split. */
    private static void checkHasNoFiles(HostedShard shard) {
        UserFiles.warning(UserFiles.of(shard.objects())).ifPresent(warning -> {
            String then = shard.shipping().standing().standby()
                    ? "; docs/standby.md says how to go on with a standby that has files"
                    : ", delete them ('quorate raid delete'), and put them where the writes go afterwards";
            throw new AdminException("HAS_FILES", "shard " + shard.descriptor().shard() + " " + warning + then);
        });
    }

    /** How a shard stands to others. */
    static ObjectNode write(HostedShard shard) {
        Standing standing = shard.shipping().standing();
        ObjectNode answer = DescriptorJson.object();
        if (standing.guard().restriction() != ShardGuard.Restriction.NONE) {
            answer.put("guarded", true)
                    .put(
                            "fenced",
                            !standing.standby() && shard.shipping().fencing().isFenced());
        }
        return answer.put("standby", standing.standby())
                .put("copying", standing.copying())
                .put("life", standing.history().life())
                .put(
                        "history",
                        Base64.getEncoder()
                                .encodeToString(standing.history().encode().toArray()))
                .put("fork", standing.fork().map(Lsn::value).orElse(null));
    }
}
