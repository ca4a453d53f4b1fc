package io.quorate.statemachine.shard.compare;

import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * The calls by which nodes compare replicas. Thread-safe.
 *
 * <pre>
 * request  u8 version 1, sender, recipient, u8 {@link Kind}, body
 * </pre>
 */
record CompareCalls(PeerId self, PeerTransport transport) {
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final int VERSION = 1;

    /** The kinds of calls, by their ordinal. All but the first and the last begin with a group and a comparison's id, and get a {@link ScanState}. */
    enum Kind {
        /** A list of {@link LogReport}s, which is answered by those of the same groups. */
        LOGS,
        /** Pins the state; the shard's name and an index follow. */
        PIN,
        /** Asks for the progress. */
        POLL,
        /** Begins to read the pinned state; a flag says whether slowly. */
        SCAN,
        /** Ends the comparison, with the digests of all replicas that the recipient may be compared with. */
        FINISH,
        /** Asks which build computes the digests of an own state. It has only the group, and gets a text. */
        BUILD,
        /** As {@link #PIN}, followed by the build that the coordinator expects, and a flag that says whether it runs in the background. */
        PIN_OWN,
        /** As a slow {@link #SCAN}, but of one {@link KeyRange}, whose first key and budget follow. */
        SCAN_RANGE,
        /** A list of reports of {@link OutcomeExchange}, which is answered by those of the same groups.  */
        OUTCOMES
    }

    record Request(PeerId sender, Kind kind, Bytes body) {}

    CompletableFuture<Bytes> call(PeerId peer, String address, Kind kind, Encoder body) {
        Encoder out = new Encoder().u8(VERSION).text(self.toString()).text(peer.toString());
        return transport.call(
                transport.addressOf(peer, address),
                out.u8(kind.ordinal()).bytes(body.toBytes()).toBytes(),
                TIMEOUT);
    }

    Request read(Bytes request) {
        return Decoder.decode("a comparison call", request, in -> {
            in.version(VERSION);
            PeerId sender = PeerId.parse(in.text());
            String recipient = in.text();
            int kind = in.u8();
            if (!recipient.equals(self.toString()) || kind >= Kind.values().length) {
                throw in.corrupt("it is of kind " + kind + " for " + recipient + ", and this is " + self);
            }
            return new Request(sender, Kind.values()[kind], in.bytes());
        });
    }

    /** Returns true if a call failed because the other node serves no shards. */
    static boolean isUnsupported(Throwable failure) {
        Status.Code code = Status.fromThrowable(failure).getCode();
        return code == Status.Code.NOT_FOUND || code == Status.Code.UNIMPLEMENTED;
    }

    static boolean isTimeout(Throwable failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED;
    }
}
