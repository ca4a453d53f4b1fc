package io.quorate.statemachine.client.wire;

import io.quorate.statemachine.client.authority.GenerationFloor;
import io.quorate.statemachine.client.wire.ServerResponse.CommittedRun;
import io.quorate.statemachine.client.wire.ServerResponse.CommittedShort;
import io.quorate.statemachine.client.wire.ServerResponse.DurableRun;
import io.quorate.statemachine.client.wire.ServerResponse.IndeterminateRun;
import io.quorate.statemachine.client.wire.ServerResponse.Location;
import io.quorate.statemachine.client.wire.ServerResponse.Pong;
import io.quorate.statemachine.client.wire.ServerResponse.RejectedRun;
import io.quorate.statemachine.client.wire.ServerResponse.ResultRun;
import io.quorate.statemachine.client.wire.ServerResponse.Welcome;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.RejectReason;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Messages from node to client.
 *
 * <pre>
 * frame          u8 type, then
 * welcome        u16 protocol, 16 cluster, text peer, u32 requests, u64 bytes, u32 message bytes
 * committed      u64 first id, u32 count, u64 first LSN, u8 refused, u32 length, result
 * short          u64 id, u64 LSN, u8 refused, u32 length, result, u16 count, text missing voter each
 * durable        u64 first id, u32 count, u64 epoch, u64 index
 * rejected       u64 first id, u32 count, u8 reason, text message, u8 hint follows, [u64 epoch, text peer, text address];
 *                for the reason WRONG_SHARD then u8 owner follows, [text shard] (protocol 6)
 * indeterminate  u64 first id, u32 count, text message
 * forgotten      as indeterminate (protocol 6)
 * results        u64 first id, u64 LSN applied, u32 count, then u32 length and bytes each
 * location       u64 id, text self (empty for none), [16 life,] text leader (empty for none), u64 epoch, u64 LSN applied, u16 peers, then text id,
 *                text address, u8 role each
 * multi-master   as location (protocol 2)
 * generation     u64 generation of the metadata, u64 of the shard, then a location or multi-master frame (protocol 4)
 * revision       u64 revision less LSN, then a committed, short or results frame (protocol 6)
 * pong           u64 id
 * </pre>
 */
public final class ResponseCodec {
    private static final int WELCOME = 1;
    private static final int COMMITTED = 2;
    private static final int SHORT = 3;
    private static final int DURABLE = 4;
    private static final int REJECTED = 5;
    private static final int INDETERMINATE = 6;
    private static final int RESULTS = 7;
    private static final int LOCATION = 8;
    private static final int PONG = 9;
    private static final int MULTI_MASTER = 10;
    private static final int GENERATION = 11;
    private static final int REVISION = 12;
    private static final int FORGOTTEN = 13;

    private static final Role[] ROLES = {Role.VOTER, Role.WITNESS, Role.OBSERVER};

    private ResponseCodec() {}

    /** @throws IllegalArgumentException if the message would exceed 2 GiB */
    public static WireMessage encode(List<ServerResponse> responses) {
        Encoder out = Envelope.begin(Envelope.RESPONSES, 40 * responses.size() + 32);
        for (ServerResponse response : responses) {
            encode(response, out);
        }
        return Envelope.end(out, responses.size(), List.of());
    }

    private static void encode(ServerResponse response, Encoder out) {
        if (response.revisionOffset() != 0) {
            out.u8(REVISION).u64(response.revisionOffset());
        }
        switch (response) {
            case CommittedRun run -> {
                out.u8(COMMITTED)
                        .u64(run.firstId())
                        .i32(run.count())
                        .u64(run.firstLsn().value());
                encodeResult(run.result(), out);
            }
            case ResultRun run -> {
                out.u8(RESULTS).u64(run.firstId()).u64(run.applied().value());
                out.i32(run.values().size());
                run.values().forEach(out::bytes32);
            }
            case DurableRun run ->
                out.u8(DURABLE)
                        .u64(run.firstId())
                        .i32(run.count())
                        .u64(run.epoch())
                        .u64(run.index());
            case RejectedRun run -> encodeRejected(run, out);
            case IndeterminateRun run ->
                out.u8(run.forgotten() ? FORGOTTEN : INDETERMINATE)
                        .u64(run.firstId())
                        .i32(run.count())
                        .text16(run.message());
            case CommittedShort shortOf -> {
                out.u8(SHORT).u64(shortOf.id()).u64(shortOf.lsn().value());
                encodeResult(shortOf.result(), out);
                out.u16(shortOf.missing().size());
                shortOf.missing().forEach(out::text16);
            }
            case Location location -> encodeLocation(location, out);
            case Pong pong -> out.u8(PONG).u64(pong.id());
            case Welcome welcome -> {
                out.u8(WELCOME).u16(welcome.protocol()).uuid(welcome.cluster().value());
                out.text16(welcome.self().toString()).i32(welcome.maxRequests()).u64(welcome.maxBytes());
                out.i32(welcome.maxMessageBytes());
            }
        }
    }

    private static void encodeResult(ApplyResult result, Encoder out) {
        out.u8(result.refused() ? 1 : 0).bytes32(result.value());
    }

    private static void encodeRejected(RejectedRun run, Encoder out) {
        out.u8(REJECTED).u64(run.firstId()).i32(run.count()).u8(run.reason().code());
        out.text16(run.message()).u8(run.hint().isPresent() ? 1 : 0);
        if (run.hint().isPresent()) {
            LeaderHint hint = run.hint().get();
            out.u64(hint.epoch()).text16(hint.peer().toString()).text16(hint.address());
        }
        if (run.reason() == RejectReason.WRONG_SHARD) {
            out.optional(run.owner(), (to, owner) -> to.text16(owner.value()));
        }
    }

    private static void encodeLocation(Location location, Encoder out) {
        location.floor()
                .ifPresent(floor -> out.u8(GENERATION)
                        .u64(floor.era().value())
                        .u64(floor.generation().value()));
        out.u8(location.ordering() == Ordering.TOTAL ? LOCATION : MULTI_MASTER).u64(location.id());
        out.text16(location.self().map(PeerId::toString).orElse(""));
        location.life().ifPresent(out::uuid);
        out.text16(location.leader().map(PeerId::toString).orElse(""));
        out.u64(location.epoch()).u64(location.applied().value());
        out.u16(location.peers().size());
        for (Peer peer : location.peers()) {
            out.text16(peer.id().toString())
                    .text16(peer.address())
                    .u8(List.of(ROLES).indexOf(peer.role()));
        }
    }

    /**
     * Decodes a message. Shares its array.
     *
     * @throws CorruptFormatException if it is not a whole, intact message of a known version
     */
    public static List<ServerResponse> decode(Bytes message) {
        Envelope.Opened opened = Envelope.open(message, Envelope.RESPONSES);
        if (!opened.records().isEmpty()) {
            throw new CorruptFormatException("response with " + opened.records().length() + " bytes of records");
        }
        return opened.read("response", ResponseCodec::decode);
    }

    private static ServerResponse decode(Decoder in) {
        int type = in.u8();
        switch (type) {
            case COMMITTED, RESULTS, SHORT:
                return decodeAtLsn(in, 0, type);
            case REVISION:
                return decodeAtLsn(in, in.u64(), in.u8());
            case DURABLE:
                return new DurableRun(in.u64(), in.i32(), in.u64(), in.u64());
            case REJECTED:
                return decodeRejected(in, in.u64(), in.i32(), RejectReason.ofCode(in.u8()));
            case INDETERMINATE:
                return new IndeterminateRun(in.u64(), in.i32(), in.text16());
            case FORGOTTEN:
                return new IndeterminateRun(in.u64(), in.i32(), in.text16(), true);
            case LOCATION:
                return decodeLocation(in, Ordering.TOTAL);
            case MULTI_MASTER:
                return decodeLocation(in, Ordering.PER_ORIGIN);
            case GENERATION:
                return decodeGeneration(in);
            case PONG:
                return new Pong(in.u64());
            case WELCOME:
                return new Welcome(
                        in.u16(), new ClusterId(in.uuid()), PeerId.parse(in.text16()), in.i32(), in.u64(), in.i32());
            default:
                throw new CorruptFormatException("response of unknown type " + type);
        }
    }

    private static ServerResponse decodeAtLsn(Decoder in, long offset, int type) {
        return switch (type) {
            case COMMITTED -> new CommittedRun(in.u64(), in.i32(), new Lsn(in.u64()), decodeResult(in), offset);
            case RESULTS -> new ResultRun(in.u64(), new Lsn(in.u64()), in.repeat(in.i32(), Decoder::bytes32), offset);
            case SHORT -> new CommittedShort(in.u64(), new Lsn(in.u64()), decodeResult(in), decodeMissing(in), offset);
            default -> throw new CorruptFormatException("a revision is followed by a response of type " + type);
        };
    }

    private static RejectedRun decodeRejected(Decoder in, long firstId, int count, RejectReason reason) {
        return new RejectedRun(
                firstId,
                count,
                reason,
                in.text16(),
                decodeHint(in),
                reason == RejectReason.WRONG_SHARD
                        ? in.optional(owner -> new ShardId(owner.text16()))
                        : Optional.empty());
    }

    private static ApplyResult decodeResult(Decoder in) {
        boolean refused = in.flag();
        Bytes value = in.bytes32();
        return !refused && value.isEmpty() ? ApplyResult.OK : new ApplyResult(refused, value);
    }

    private static Location decodeGeneration(Decoder in) {
        GenerationFloor floor = new GenerationFloor(new Generation(in.u64()), new Generation(in.u64()));
        int type = in.u8();
        if (type != LOCATION && type != MULTI_MASTER) {
            throw new CorruptFormatException("a generation is followed by a response of type " + type);
        }
        return decodeLocation(in, type == LOCATION ? Ordering.TOTAL : Ordering.PER_ORIGIN)
                .withFloor(floor);
    }

    private static Location decodeLocation(Decoder in, Ordering ordering) {
        long id = in.u64();
        Optional<PeerId> self = decodePeerId(in);
        Optional<UUID> life = self.isPresent() ? Optional.of(in.uuid()) : Optional.empty();
        return new Location(id, self, life, decodePeerId(in), in.u64(), new Lsn(in.u64()), decodePeers(in), ordering);
    }

    private static Optional<LeaderHint> decodeHint(Decoder in) {
        return in.optional(hint -> new LeaderHint(in.u64(), PeerId.parse(in.text16()), in.text16()));
    }

    private static Set<String> decodeMissing(Decoder in) {
        return new LinkedHashSet<>(in.repeat(in.u16(), Decoder::text16));
    }

    private static Optional<PeerId> decodePeerId(Decoder in) {
        String text = in.text16();
        return text.isEmpty() ? Optional.empty() : Optional.of(PeerId.parse(text));
    }

    private static List<Peer> decodePeers(Decoder in) {
        return in.repeat(in.u16(), peer -> new Peer(PeerId.parse(in.text16()), in.text16(), in.constant(ROLES)));
    }
}
