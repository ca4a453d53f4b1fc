package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.archive.WallTimes;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.ship.ShippedEntries;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Fills a standby, or a member that is being preloaded, from an archive, up to an entry or a time. What it has already is not sent again, so that it may be repeated. Blocking. */
public final class ArchiveRestore {
    private static final int ATTEMPTS = 20;
    private static final Set<RejectReason> FINAL = Set.of(RejectReason.INVALID, RejectReason.OTHER_HISTORY);

    private final Archive archive;
    private final Optional<TlsFiles> tls;
    private final Optional<AccessToken> token;
    private final Progress progress;
    private boolean inherited;
    private boolean checksOutcomes = true;
    private Function<String, Optional<StandbyLink>> localLinks = address -> Optional.empty();

    /** Hears how far a restore is. */
    @FunctionalInterface
    public interface Progress {
        /**
         * The standby has taken more.
         *
         * @param applied its last entry; none while it is sent a state
         * @param sentBytes of this attempt, as they are sent
         */
        void taken(long applied, long sentBytes);
    }

    /**
     * Where to stop.
     *
     * @param lsn last entry that may be there
     * @param millis last time, by cluster time, that an entry may have
     */
    public record Until(Lsn lsn, long millis) {
        /** At the end of the archive. */
        public static final Until END = new Until(new Lsn(Long.MAX_VALUE), Long.MAX_VALUE);

        /**
         * Stops also behind what was logged up to a moment, by the wall clocks of the leaders.
         *
         * @throws IllegalArgumentException if they showed it twice
         */
        public Until orAt(Instant moment, ArchiveManifest manifest) {
            WallTimes.Bound bound = manifest.times().upTo(moment);
            return new Until(new Lsn(Math.min(lsn.value(), bound.lsn().value())), Math.min(millis, bound.millis()));
        }

        boolean admits(ArchivePiece piece) {
            return piece.last().compareTo(lsn) <= 0 && piece.toMillis() <= millis;
        }

        boolean admits(LogEntry entry) {
            return entry.lsn().compareTo(lsn) <= 0 && entry.timestampMillis() <= millis;
        }
    }

    /** For one archive. */
    public ArchiveRestore(Archive archive, Optional<TlsFiles> tls, Progress progress) {
        this(archive, tls, Optional.empty(), progress);
    }

    /** The same for a caller that may have a token. */
    public ArchiveRestore(Archive archive, Optional<TlsFiles> tls, Optional<AccessToken> token, Progress progress) {
        this.token = token;
        this.archive = archive;
        this.tls = tls;
        this.progress = progress;
    }

    /**
     * Sends what leads there.
     *
     * @param addresses of nodes that serve the standby
     * @return the last entry that it has then
     * @throws IOException if the archive cannot be read, or the standby does not take it
     */
    public Lsn send(ShardId standby, List<String> addresses, Until until) throws IOException {
        return send(standby, addresses, this::connect, until);
    }

    private StandbyLink connect(String address) {
        return localLinks.apply(address).orElseGet(() -> new GrpcStandbyLink(address, tls, token));
    }

    /** Takes requests for the standbys of a node in this process. */
    public interface Receiver {
        CompletableFuture<ShipAnswer> take(ShipRequest request);
    }

    /** Bypasses the network for an address that has a receiver in this process. */
    public ArchiveRestore preferring(Function<String, Optional<Receiver>> receivers, ThreadOwner threads) {
        localLinks = address ->
                receivers.apply(address).map(found -> new LocalStandbyLink(() -> receivers.apply(address), threads));
        return this;
    }

    /** Marks the entries as {@linkplain ShippedEntries#inherited inherited}, which needs feature level 10 at the receiver. */
    public ArchiveRestore inherited(boolean marks) {
        inherited = marks;
        return this;
    }

    /** Sets whether the receiver gets the archive's digests, so that it stops at another outcome than the acknowledged one. */
    public ArchiveRestore checkingOutcomes(boolean checks) {
        checksOutcomes = checks;
        return this;
    }

    /** The same to a preload in this process. */
    void send(ShardId standby, Supplier<StandbyLink> here, Until until) throws IOException {
        send(standby, List.of(""), address -> here.get(), until);
    }

    private Lsn send(ShardId standby, List<String> addresses, Function<String, StandbyLink> connect, Until until)
            throws IOException {
        StandbyLostException failure = null;
        String next = addresses.get(0);
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try (StandbyLink link = connect.apply(next)) {
                Sending sending = new Sending(standby, link, until);
                Optional<String> leader = sending.begin();
                if (leader.isPresent()) {
                    next = leader.get();
                    continue;
                }
                return sending.all();
            } catch (ArchiveDamagedException e) {
                if (!archive.reload()) {
                    throw e;
                }
            } catch (StandbyLostException e) {
                if (isRefusal(e.getCause()) || isRefusal(e)) {
                    throw notTaken(standby, e);
                }
                failure = e;
                next = addresses.get(attempt % addresses.size());
                pause();
            }
        }
        throw notTaken(standby, failure);
    }

    /** Returns true if this failure, without its causes, is a receiver's refusal that a further attempt would get too. */
    public static boolean isRefusal(Throwable failure) {
        return failure instanceof PermissionDeniedException
                || failure instanceof StandbyRefusedException refused && isFinal(refused.answer());
    }

    private static boolean isFinal(ShipAnswer answer) {
        return answer.refusal().filter(FINAL::contains).isPresent();
    }

    private static IOException notTaken(ShardId standby, StandbyLostException cause) {
        String why = cause == null ? "its nodes do not agree who leads" : cause.getMessage();
        return new IOException("shard " + standby + " does not take what the archive has: " + why, cause);
    }

    private static void pause() throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(500);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private final class Sending {
        private final ShardId standby;
        private final ShipWindow window;
        private final Until until;
        private long applied;
        /** The last entry that was sent, or was there. */
        private long reached;

        private boolean over;

        Sending(ShardId standby, StandbyLink link, Until until) {
            this.standby = standby;
            this.until = until;
            this.window = new ShipWindow(link, (answer, after) -> {
                applied = answer.applied().value();
                progress.taken(applied, sentBytes());
            });
        }

        private ShipRequest request(LogRecord archived) {
            LogRecord record = checksOutcomes || archived.kind() != EntryKind.SHIPPED
                    ? archived
                    : LogRecord.sessionless(
                            EntryKind.SHIPPED,
                            ShippedEntries.decode(archived.payload())
                                    .withoutOutcomes()
                                    .encode(Compression.NONE));
            boolean marks = inherited && record.kind() == EntryKind.SHIPPED;
            return new ShipRequest(
                    standby,
                    0,
                    Lsn.ZERO,
                    marks
                            ? LogRecord.sessionless(EntryKind.SHIPPED, ShippedEntries.inherited(record.payload()))
                            : record);
        }

        private long sentBytes() {
            return window.sentBytes();
        }

        /** Where the leader is, if elsewhere. */
        Optional<String> begin() {
            ShippedEntries nothing = new ShippedEntries(archive.manifest().history(), 0, List.of());
            ShipAnswer answer =
                    window.ask(request(LogRecord.sessionless(EntryKind.SHIPPED, nothing.encode(Compression.NONE))));
            if (answer.refusal().isPresent() && answer.leader().isEmpty()) {
                throw new StandbyRefusedException(answer);
            }
            return answer.refusal().isPresent() ? Optional.of(answer.leader()) : Optional.empty();
        }

        Lsn all() throws IOException {
            reached = applied;
            if (applied > 0) {
                checkLast(new Lsn(applied));
            }
            List<ArchivePiece> path;
            try {
                path = archive.manifest().path(new Lsn(applied), until.lsn(), until.millis());
            } catch (IllegalArgumentException e) {
                throw new IOException("shard " + standby + " ends with entry " + applied + ": " + e.getMessage(), e);
            }
            for (ArchivePiece piece : path) {
                if (isWantedWhole(piece)) { // the standby looks at each entry anyway
                    archive.read(piece, record -> window.send(request(record)));
                    reached = piece.last().value();
                } else {
                    archive.read(piece, this::one);
                }
                if (piece.kind() == Kind.STATE) {
                    window.drain(); // entries are refused in one batch with parts of a state
                }
            }
            window.drain();
            return new Lsn(applied);
        }

        private boolean isWantedWhole(ArchivePiece piece) {
            return piece.kind() == Kind.STATE || piece.first().value() > reached && until.admits(piece);
        }

        /** An earlier attempt may have gone further. */
        private void checkLast(Lsn there) throws IOException {
            List<ArchivePiece> pieces = archive.manifest().pieces();
            boolean[] admitted = {
                pieces.stream()
                        .anyMatch(piece ->
                                piece.kind() == Kind.STATE && piece.last().equals(there) && until.admits(piece))
            };
            for (ArchivePiece piece : pieces) {
                if (!admitted[0]
                        && piece.kind() == Kind.LOG
                        && piece.first().compareTo(there) <= 0
                        && piece.last().compareTo(there) >= 0) {
                    archive.read(
                            piece,
                            record -> ShippedEntries.decode(record.payload()).entries().stream()
                                    .filter(entry -> entry.lsn().equals(there))
                                    .forEach(entry -> admitted[0] |= until.admits(entry)));
                }
            }
            if (!admitted[0]) {
                throw new IOException("shard " + standby + " ends with entry " + there
                        + ", which is not in the archive or beyond what was asked for: remove it, and restore again");
            }
        }

        private void one(LogRecord record) {
            if (over) {
                return;
            }
            ShippedEntries shipped = ShippedEntries.decode(record.payload());
            LogEntry last = shipped.entries().get(shipped.entries().size() - 1);
            if (last.lsn().value() <= reached) {
                return; // its history may end before that of what is there
            }
            if (until.admits(last)) {
                reached = last.lsn().value();
                window.send(request(record));
                return;
            }
            over = true;
            List<LogEntry> rest =
                    shipped.entries().stream().takeWhile(until::admits).toList();
            if (!rest.isEmpty()) {
                ShippedEntries shorter = new ShippedEntries(
                        shipped.history(),
                        shipped.before(),
                        rest,
                        shipped.skipped(),
                        shipped.steps(),
                        shipped.outcomes());
                window.send(request(LogRecord.sessionless(EntryKind.SHIPPED, shorter.encode(Compression.NONE))));
            }
        }
    }
}
