package io.quorate.failover.monitor;

import io.quorate.failover.detector.PollResult;
import io.quorate.failover.detector.ReplicaVitals;
import io.quorate.failover.detector.Vitals;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The messages between monitors. A monitor refuses a format that it does not know, and so counts as absent.
 *
 * <pre>
 * request  format caller knownVersion
 * answer   format peer fsyncMicros stalledMillis error full cutOff hears* version [members** replica*]
 * replica  shard generation epoch [leader] indexOfMembers lag receivesCheckpoint halted problem
 * </pre>
 *
 * Decoding throws {@code CorruptFormatException}.
 */
final class PollCodec {
    private static final int FORMAT = 1;

    record Request(PeerId caller, long knownVersion) {}

    private PollCodec() {}

    static Bytes encode(Request request) {
        return peer(new Encoder().u8(FORMAT), request.caller())
                .u64(request.knownVersion())
                .toBytes();
    }

    static Request decodeRequest(Bytes bytes) {
        return Decoder.decode("health poll", bytes, in -> new Request(sender(in), in.u64()));
    }

    /** Leaves out the replicas if the caller has their version. */
    static Bytes encode(PollResult.Answered answer, long knownVersion) {
        Vitals vitals = answer.vitals();
        Vitals.Disk disk = vitals.disk();
        Encoder out = peer(new Encoder().u8(FORMAT), answer.peer());
        out.number(disk.fsyncMicros()).number(disk.stalledMillis());
        out.text(disk.error()).flag(disk.full());
        out.flag(vitals.cutOff()).list(List.copyOf(vitals.hears()), PollCodec::peer);
        Optional<List<ReplicaVitals>> replicas = answer.replicas().filter(list -> answer.version() != knownVersion);
        out.u64(answer.version()).flag(replicas.isPresent());
        replicas.ifPresent(list -> replicas(out, list));
        return out.toBytes();
    }

    static PollResult.Answered decodeAnswer(Bytes bytes) {
        return Decoder.decode("health answer", bytes, in -> {
            PeerId peer = sender(in);
            Vitals.Disk disk = new Vitals.Disk(in.number(), in.number(), in.text(), in.flag());
            Vitals vitals = new Vitals(disk, in.flag(), Set.copyOf(in.list(PollCodec::peer)));
            return new PollResult.Answered(
                    peer, vitals, in.u64(), in.flag() ? Optional.of(replicas(in)) : Optional.empty());
        });
    }

    /** Many shards have the same members, so each list of members is written once. */
    private static void replicas(Encoder out, List<ReplicaVitals> replicas) {
        Map<List<Peer>, Integer> indexes = new LinkedHashMap<>();
        replicas.forEach(replica -> indexes.putIfAbsent(replica.members(), indexes.size()));
        out.list(List.copyOf(indexes.keySet()), (to, members) -> to.list(members, PollCodec::member));
        out.list(replicas, (to, replica) -> {
            to.text(replica.shard().value()).number(replica.generation().value());
            to.u64(replica.epoch()).flag(replica.leader().isPresent());
            replica.leader().ifPresent(leader -> peer(to, leader));
            to.number(indexes.get(replica.members())).number(replica.lagEntries());
            to.flag(replica.receivesCheckpoint()).flag(replica.halted()).text(replica.problem());
        });
    }

    private static List<ReplicaVitals> replicas(Decoder in) {
        List<List<Peer>> lists = in.list(from -> List.copyOf(from.list(PollCodec::member)));
        return in.list(from -> new ReplicaVitals(
                new ShardId(from.text()),
                new Generation(from.number()),
                from.u64(),
                from.flag() ? Optional.of(peer(from)) : Optional.empty(),
                members(from, lists),
                from.number(),
                from.flag(),
                from.flag(),
                from.text()));
    }

    private static List<Peer> members(Decoder in, List<List<Peer>> lists) {
        int index = in.integer();
        if (index < 0 || index >= lists.size()) {
            throw in.corrupt("a replica names list " + index + " of " + lists.size());
        }
        return lists.get(index);
    }

    private static PeerId sender(Decoder in) {
        int format = in.u8();
        if (format != FORMAT) {
            throw in.corrupt("its format is " + format + ", and this build reads " + FORMAT);
        }
        return peer(in);
    }

    private static void member(Encoder out, Peer member) {
        peer(out, member.id()).text(member.address()).text(member.role().name());
    }

    private static Peer member(Decoder in) {
        return new Peer(peer(in), in.text(), Role.valueOf(in.text()));
    }

    private static Encoder peer(Encoder out, PeerId peer) {
        return out.text(peer.node().value()).u64(peer.incarnation().value());
    }

    private static PeerId peer(Decoder in) {
        return new PeerId(new NodeId(in.text()), new Incarnation(in.u64()));
    }
}
