package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveAudit;
import io.quorate.wal.archive.ArchiveDamage;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.DamageReports;
import io.quorate.wal.archive.ReadAllowance;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What an {@link Archiver} does between its writes, on its thread: it checks, merges and prunes the archive. */
final class ArchiveUpkeep {
    private static final Logger log = LoggerFactory.getLogger(ArchiveUpkeep.class);

    /** A storage that loses every state gets new ones for at most a tenth of the time. */
    private static final int REPAIR_PAUSE_FACTOR = 9;

    private final String name;
    private final ArchiveTarget target;
    private final ArchiveAudit audit;
    private final OriginWriter origin;
    private final Optional<DamageReports> reports;
    private volatile Optional<ArchiveDamage> damage = Optional.empty();
    private long nextRepairNanos = System.nanoTime();
    private boolean toldOfStrays;
    private boolean reportDue;

    ArchiveUpkeep(
            String name,
            ArchiveTarget target,
            ReadAllowance allowance,
            OriginWriter origin,
            Optional<DamageReports> reports) {
        this.reports = reports;
        this.origin = origin;
        this.name = name;
        this.target = target;
        this.audit = new ArchiveAudit(target.flush(), allowance, System::currentTimeMillis);
    }

    /** May be called by any thread. */
    Optional<ArchiveDamage> damage() {
        return damage;
    }

    void open(Archive archive) throws IOException {
        audit.open(archive);
        origin.listed(audit.notes());
        origin.update(archive);
        publish(archive.manifest());
    }

    /** Returns whether the last listing had a note of an orderly end. */
    boolean hasEnded(ArchiveManifest manifest) {
        return audit.notes().endOf(manifest).isPresent();
    }

    /** Takes the audit's next step. */
    void check(Archive archive, ShippingConfig config) throws IOException {
        boolean lists = audit.isListingDue();
        if (lists) {
            config.checkRunningArchive(target.place());
            audit.list(archive);
            origin.listed(audit.notes());
        }
        if (origin.isDue()) {
            origin.update(archive);
        }
        if (audit.read(archive) || lists) {
            publish(archive.manifest());
        }
        if (reports.isPresent() && (reportDue || lists)) {
            reportDue = false;
            audit.report(archive, reports.get());
            publish(archive.manifest());
        }
    }

    /** Precedes a state that takes the place of log. */
    void skipLog(Archive archive) throws IOException {
        if (archive.manifest().version() > 0) {
            archive.noteSkippedLog();
            audit.list(archive);
        }
    }

    /** Notes an orderly end, after the last change of the origin. */
    void end(Archive archive, Instant time) throws IOException {
        origin.update(archive);
        archive.noteEnd(time);
    }

    /** Looks for missing objects now, and fails if the archive is gone. */
    void list(Archive archive) throws IOException {
        audit.list(archive);
        publish(archive.manifest());
    }

    /** Updates {@link #damage} after the manifest has changed. */
    void publish(ArchiveManifest manifest) {
        Optional<ArchiveDamage> now = audit.describe(manifest);
        if (now.isPresent() && !now.map(ArchiveDamage::cause).equals(damage.map(ArchiveDamage::cause))) {
            log.warn(
                    "[{}] the archive at {} is damaged: {}",
                    name,
                    target.place(),
                    now.get().cause());
        }
        reportDue |= !now.equals(damage);
        damage = now;
    }

    boolean isRepairDue() {
        return damage.filter(ArchiveDamage::needsState).isPresent() && System.nanoTime() - nextRepairNanos >= 0;
    }

    void wroteState(long beginNanos) {
        long now = System.nanoTime();
        nextRepairNanos = now + REPAIR_PAUSE_FACTOR * (now - beginNanos);
    }

    /** Returns false if another writer has changed the archive. */
    boolean tidy(Archive archive, String mergedName) throws IOException {
        if (archive.hasStrays() && !toldOfStrays) {
            toldOfStrays = true;
            log.warn("[{}] objects that nobody needs cannot be removed from {}", name, target.place());
        }
        boolean current = merge(archive, mergedName) && (target.keep().isZero() || prune(archive));
        publish(archive.manifest());
        return current;
    }

    private boolean merge(Archive archive, String mergedName) throws IOException {
        try {
            return archive.merge(mergedName, audit.damagedPieces());
        } catch (ArchiveDamagedException foundAgainByTheAudit) {
            audit.readAll(archive.manifest());
            return true;
        }
    }

    /** The older pieces stay if the state that would replace them cannot be read. */
    private boolean prune(Archive archive) throws IOException {
        ArchiveManifest manifest = archive.manifest();
        long oldest = manifest.endMillis() - target.keep().toMillis();
        Optional<ArchivePiece> base = manifest.without(oldest).flatMap(shorter -> manifest.stateBefore(oldest));
        return base.isEmpty() || !audit.confirmIntact(archive, base.get()) || archive.forgetBefore(oldest);
    }
}
