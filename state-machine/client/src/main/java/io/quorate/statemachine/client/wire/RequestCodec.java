package io.quorate.statemachine.client.wire;

import io.quorate.statemachine.client.wire.ClientRequest.AppendGroup;
import io.quorate.statemachine.client.wire.ClientRequest.Hello;
import io.quorate.statemachine.client.wire.ClientRequest.Locate;
import io.quorate.statemachine.client.wire.ClientRequest.Ping;
import io.quorate.statemachine.client.wire.ClientRequest.QueryGroup;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.TraceParent;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Messages from client to node.
 *
 * <pre>
 * frame    u8 type, then
 * hello    u16 protocol, 16 cluster (nil for any)
 * appends  u64 first id, text shard, 16 life (nil for any), u8 concern, u32 n, u32 timeout ms, u32 records, u32 bytes of records
 * ordered  as appends (protocol 6)
 * queries  u64 first id, text shard, u8 consistency, u64 nanoseconds, LSN or revision, u32 timeout ms, u32 queries,
 *          then u32 length and bytes each
 * bound    16 life, then as queries (protocol 2)
 * tagged   u32 n, then for each of the n requests u64 id, u8 1 and 25 bytes of a trace or u8 0; then a frame of appends or queries
 *          (protocol 8)
 * locate   u64 id, text shard
 * ping     u64 id
 * text     u16 length, UTF-8
 * </pre>
 *
 * <p>Records of all groups follow the frames, in order.
 */
public final class RequestCodec {
    /** The most appends, queries and other requests of one message. */
    public static final int MAX_REQUESTS = 65_536;

    private static final UUID NIL = new UUID(0, 0);

    private static final int HELLO = 1;
    private static final int APPENDS = 2;
    private static final int QUERIES = 3;
    private static final int LOCATE = 4;
    private static final int PING = 5;
    private static final int BOUND_QUERIES = 6;
    private static final int ORDERED_APPENDS = 7;
    private static final int TAGGED = 8;

    private static final int ONE = 0;
    private static final int MAJORITY = 1;
    private static final int ALL = 2;
    private static final int QUORUM = 3;
    private static final int TWO_IF_REACHABLE = 4;

    private static final int LINEARIZABLE = 0;
    private static final int BOUNDED = 1;
    private static final int SESSION = 2;
    private static final int EVENTUAL = 3;
    private static final int AFTER = 4;

    private RequestCodec() {}

    /** @throws IllegalArgumentException if the message would exceed 2 GiB */
    public static WireMessage encode(List<ClientRequest> requests) {
        Encoder out = Envelope.begin(Envelope.REQUESTS, 64 * requests.size() + 32);
        List<Bytes> records = new ArrayList<>();
        for (ClientRequest request : requests) {
            encode(request, out, records);
        }
        return Envelope.end(out, requests.size(), records);
    }

    private static void encode(ClientRequest request, Encoder out, List<Bytes> records) {
        switch (request) {
            case AppendGroup group -> encodeAppends(group, out, records);
            case QueryGroup group -> encodeQueries(group, out);
            case Hello hello -> {
                out.u8(HELLO).u16(hello.protocol());
                out.uuid(hello.cluster().map(ClusterId::value).orElse(NIL));
            }
            case Locate locate ->
                out.u8(LOCATE).u64(locate.id()).text16(locate.shard().value());
            case Ping ping -> out.u8(PING).u64(ping.id());
        }
    }

    private static void encodeAppends(AppendGroup group, Encoder out, List<Bytes> records) {
        for (LogRecord record : group.records()) {
            if (record.tag() != CallTag.NONE) {
                out.u8(TAGGED).i32(group.records().size());
                group.records().forEach(each -> encodeTag(each.tag(), out));
                break;
            }
        }
        out.u8(group.ordered() ? ORDERED_APPENDS : APPENDS)
                .u64(group.firstId())
                .text16(group.shard().value())
                .uuid(group.life().orElse(NIL));
        encodeConcern(group.concern(), out);
        int bytes = 0;
        for (LogRecord record : group.records()) {
            bytes = Math.addExact(bytes, record.length());
            records.add(record.encoded());
        }
        out.i32(group.timeoutMillis()).i32(group.records().size()).i32(bytes);
    }

    private static void encodeTag(CallTag tag, Encoder out) {
        out.u64(tag.id()).u8(tag.trace().isPresent() ? 1 : 0);
        tag.trace().ifPresent(trace -> out.raw(trace.encode()));
    }

    private static CallTag decodeTag(Decoder in) {
        long id = in.u64();
        return new CallTag.Sent(
                id, in.u8() == 0 ? Optional.empty() : Optional.of(TraceParent.decode(in.raw(TraceParent.BYTES), 0)));
    }

    private static void encodeQueries(QueryGroup group, Encoder out) {
        if (!group.tags().isEmpty()) {
            out.u8(TAGGED).i32(group.tags().size());
            group.tags().forEach(tag -> encodeTag(tag, out));
        }
        out.u8(group.life().isPresent() ? BOUND_QUERIES : QUERIES);
        group.life().ifPresent(out::uuid);
        out.u64(group.firstId()).text16(group.shard().value());
        encodeConsistency(group.consistency(), out);
        out.i32(group.timeoutMillis()).i32(group.queries().size());
        for (Bytes query : group.queries()) {
            out.bytes32(query);
        }
    }

    private static void encodeConcern(WriteConcern concern, Encoder out) {
        switch (concern) {
            case WriteConcern.Majority _ -> out.u8(MAJORITY).i32(0);
            case WriteConcern.One _ -> out.u8(ONE).i32(0);
            case WriteConcern.TwoIfReachable _ -> out.u8(TWO_IF_REACHABLE).i32(0);
            case WriteConcern.All _ -> out.u8(ALL).i32(0);
            case WriteConcern.Quorum quorum -> out.u8(QUORUM).i32(quorum.n());
        }
    }

    private static void encodeConsistency(ReadConsistency consistency, Encoder out) {
        switch (consistency) {
            case ReadConsistency.Linearizable _ -> out.u8(LINEARIZABLE).u64(0);
            case ReadConsistency.BoundedStaleness bounded ->
                out.u8(BOUNDED).u64(bounded.bound().toNanos());
            case ReadConsistency.Session session ->
                out.u8(SESSION).u64(session.atLeast().value());
            case ReadConsistency.Eventual _ -> out.u8(EVENTUAL).u64(0);
            case ReadConsistency.After after -> out.u8(AFTER).u64(after.revision());
        }
    }

    /**
     * Decodes a message; records are checked by their own checksums. A group or query shares the message's array only if it is
     * most of the message, so one that waits long keeps little more than its own bytes.
     *
     * @throws CorruptFormatException if it is not a whole, intact message of a known version, or has too many requests
     */
    public static List<ClientRequest> decode(Bytes message) {
        Envelope.Opened opened = Envelope.open(message, Envelope.REQUESTS);
        Decoder records = new Decoder("records of a message", opened.records());
        Allowance allowance = new Allowance(message.length());
        List<ClientRequest> requests = opened.read("request", in -> decode(in, records, allowance));
        records.end();
        return requests;
    }

    /** Limits the objects that one message becomes, and the memory that each keeps. */
    private static final class Allowance {
        private final int messageBytes;
        private long requests;

        Allowance(int messageBytes) {
            this.messageBytes = messageBytes;
        }

        /** Counts requests before they are decoded. */
        void count(long more) {
            requests += Math.max(0, more);
            if (requests > MAX_REQUESTS) {
                throw new CorruptFormatException(
                        "a message of at least " + requests + " requests is above the limit of " + MAX_REQUESTS);
            }
        }

        Bytes keep(Bytes part) {
            return part.length() < messageBytes - messageBytes / 4 ? part.compact() : part;
        }
    }

    private static ClientRequest decode(Decoder in, Decoder records, Allowance allowance) {
        allowance.count(1);
        int type = in.u8();
        List<CallTag> tags = List.of();
        if (type == TAGGED) {
            int count = in.i32();
            if (count > MAX_REQUESTS) {
                throw new CorruptFormatException(count + " tags are above the limit of " + MAX_REQUESTS);
            }
            tags = in.repeat(count, RequestCodec::decodeTag);
            type = in.u8();
        }
        switch (type) {
            case HELLO:
                return decodeHello(in);
            case APPENDS, ORDERED_APPENDS:
                return decodeAppends(in, records, allowance, type == ORDERED_APPENDS, tags);
            case QUERIES:
                return decodeQueries(in, Optional.empty(), allowance, tags);
            case BOUND_QUERIES:
                return decodeQueries(in, Optional.of(in.uuid()), allowance, tags);
            case LOCATE:
                return new Locate(in.u64(), new ShardId(in.text16()));
            case PING:
                return new Ping(in.u64());
            default:
                throw new CorruptFormatException("request of unknown type " + type);
        }
    }

    private static Hello decodeHello(Decoder in) {
        int protocol = in.u16();
        return new Hello(protocol, optional(in.uuid()).map(ClusterId::new));
    }

    /** @return empty for nil */
    private static Optional<UUID> optional(UUID id) {
        return id.equals(NIL) ? Optional.empty() : Optional.of(id);
    }

    private static AppendGroup decodeAppends(
            Decoder in, Decoder records, Allowance allowance, boolean ordered, List<CallTag> tags) {
        long firstId = in.u64();
        ShardId shard = new ShardId(in.text16());
        Optional<UUID> life = optional(in.uuid());
        WriteConcern concern = decodeConcern(in);
        int timeoutMillis = in.i32();
        int count = in.i32();
        allowance.count(count - 1L);
        return new AppendGroup(
                firstId,
                shard,
                life,
                concern,
                timeoutMillis,
                decodeRecords(count, allowance.keep(records.raw(in.i32())), tags),
                ordered);
    }

    private static List<LogRecord> decodeRecords(int count, Bytes group, List<CallTag> tags) {
        if (!tags.isEmpty() && tags.size() != count) {
            throw new CorruptFormatException(tags.size() + " tags for " + count + " records");
        }
        if (count < 1 || count > group.length() / LogRecord.HEADER_BYTES) {
            throw new CorruptFormatException("group of " + count + " records in " + group.length() + " bytes");
        }
        List<LogRecord> records = new ArrayList<>(count);
        int at = 0;
        for (int i = 0; i < count; i++) {
            LogRecord record = LogRecord.decode(group, at);
            at += record.length();
            records.add(tags.isEmpty() ? record : record.tagged(tags.get(i)));
        }
        if (at != group.length()) {
            throw new CorruptFormatException((group.length() - at) + " bytes after the last record of a group");
        }
        return records;
    }

    private static QueryGroup decodeQueries(Decoder in, Optional<UUID> life, Allowance allowance, List<CallTag> tags) {
        long firstId = in.u64();
        ShardId shard = new ShardId(in.text16());
        ReadConsistency consistency = decodeConsistency(in);
        int timeoutMillis = in.i32();
        int count = in.i32();
        allowance.count(count - 1L);
        List<Bytes> queries = in.repeat(count, query -> allowance.keep(query.bytes32()));
        return new QueryGroup(firstId, shard, consistency, timeoutMillis, queries, life, tags);
    }

    private static WriteConcern decodeConcern(Decoder in) {
        int code = in.u8();
        int n = in.i32();
        if (n != 0 && code != QUORUM) {
            throw new CorruptFormatException("write concern " + code + " with number " + n);
        }
        switch (code) {
            case ONE:
                return WriteConcern.ONE;
            case MAJORITY:
                return WriteConcern.MAJORITY;
            case TWO_IF_REACHABLE:
                return WriteConcern.TWO_IF_REACHABLE;
            case ALL:
                return WriteConcern.ALL;
            case QUORUM:
                return WriteConcern.quorum(n);
            default:
                throw new CorruptFormatException("unknown write concern " + code);
        }
    }

    private static ReadConsistency decodeConsistency(Decoder in) {
        int code = in.u8();
        long argument = in.u64();
        if (argument != 0 && code != BOUNDED && code != SESSION && code != AFTER) {
            throw new CorruptFormatException("read consistency " + code + " with argument " + argument);
        }
        switch (code) {
            case LINEARIZABLE:
                return ReadConsistency.LINEARIZABLE;
            case BOUNDED:
                return new ReadConsistency.BoundedStaleness(Duration.ofNanos(argument));
            case SESSION:
                return new ReadConsistency.Session(new Lsn(argument));
            case AFTER:
                return new ReadConsistency.After(argument);
            case EVENTUAL:
                return ReadConsistency.EVENTUAL;
            default:
                throw new CorruptFormatException("unknown read consistency " + code);
        }
    }
}
