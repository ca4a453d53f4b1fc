package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedFile;
import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.backup.BackupManifest.SavedState;
import io.quorate.statemachine.cluster.admin.EngineChecks;
import io.quorate.statemachine.cluster.admin.ShardCreation;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.BackupOps.Mark;
import io.quorate.statemachine.cluster.protocol.BackupOps.Stage;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.LogLife;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.TierPolicy;
import io.quorate.wal.stripe.store.NewObject;
import io.quorate.wal.stripe.store.ObjectBatch;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongConsumer;

/** The steps that restore one shard of a backup, in their order. Each does nothing if the shard's {@link Mark} shows that it was done. */
final class RestoredShard implements RestoreSource.Shard {
    /** Members read their checkpoints again when they open them, and are waited for as if at 10 MB/s. */
    private static final long NANOS_PER_BYTE = 100;

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final StoredBackup backup;
    private final SavedShard saved;
    private final ShardId name;
    private final RestoreTarget target;
    private final BackupReport report;
    private final RestoreScope scope;
    private final RestoredProtection protection;

    // The first step sets these.
    private ShardOps.Create request;
    private ShardRecord record;
    private Mark mark;

    RestoredShard(
            ClusterAdmin admin,
            StoredBackup backup,
            SavedShard saved,
            RestoreTarget target,
            BackupReport report,
            RestoredProtection protection) {
        this.scope = protection.scope();
        this.protection = protection;
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.backup = backup;
        this.saved = saved;
        this.name = saved.name();
        this.target = target;
        this.report = report;
    }

    SavedShard saved() {
        return saved;
    }

    /**
     * Checks that the shard can be restored, and changes nothing.
     *
     * @param earlier the progress of an earlier restore of this backup
     * @return false if nothing is left to do
     */
    boolean plan(Optional<ShardRecord> existing, Optional<Mark> earlier) {
        if (existing.isPresent()) {
            record = existing.get();
            mark = continued(earlier.filter(this::isOfRecord).orElseThrow(this::exists));
            request = target.request(saved, record.descriptor().consensus());
        } else if (!planCreation(earlier.isPresent())) {
            return false;
        }
        boolean needsFiles =
                scope.options().files() && mark.files() < saved.files().size();
        if (needsFiles && target.fit(saved.files().get(0).form()).isEmpty()) {
            throw new BackupException(
                    BackupException.Reason.REFUSED,
                    "shard " + name + " has striped files, which need two nodes; add a node, or pass --without-files");
        }
        if (mark.stage() != Stage.PLANNED) {
            report.warn("shard " + name
                    + " was restored earlier, and keeps what was written since; remove it to restore it again");
        }
        return needsFiles || mark.stage() != Stage.FINISHED;
    }

    /** Returns the members that a planned shard will get; none if placement has a choice. */
    List<Peer> certainMembers() {
        List<Peer> members = record.descriptor().peers();
        return !request.nodes().isEmpty() || members.size() == target.nodes().size() ? members : List.of();
    }

    /** Another command may have created the shard between the mark and the reservation. Rebuilt metadata has no application for a shard that was not loaded. */
    private boolean isOfRecord(Mark found) {
        return found.group().equals(record.descriptor().chunkGroupId())
                && record.state() != ShardInfo.State.REMOVING
                && (found.stage() != Stage.PLANNED
                        || found.isReserved()
                                && record.descriptor()
                                        .application()
                                        .equals(saved.descriptor().application())
                        || record.firstState().isPresent() == saved.state().isPresent());
    }

    private Mark continued(Mark own) {
        boolean hasLog =
                saved.state().isPresent() && !saved.descriptor().consensus().isMultiMaster();
        UUID holder = BackupHold.holderOf(
                record.descriptor().cluster(),
                scope.shards().stream().map(SavedShard::name).toList());
        return own.continuedBy(scope.command(), record.descriptor().generation(), hasLog && scope.isCopy())
                .holding(new BackupOps.Hold(backup.place().toString(), backup.number(), holder));
    }

    /** It advises a removal only where the restore can then take the shard's place. */
    private AdminException exists() {
        if (record.split()) {
            return split();
        }
        String refusal = "shard " + name + " exists, and a restore overwrites nothing; ";
        if (scope.options().name().isPresent()) {
            return new AdminException(AdminError.EXISTS, refusal + "choose another name with --as");
        }
        return new AdminException(
                AdminError.EXISTS,
                refusal
                        + (!saved.standby() && isStandbyNow()
                                ? "it is a standby now, so restore it in the cluster of its primary, or " + asCopy()
                                : "choose other shards with --only, " + asCopy()
                                        + ", or remove it if you do not need its data"));
    }

    /** A shard that an aborted restore has left a standby has no primary. */
    private boolean isStandbyNow() {
        try {
            ReplicaStatus leader = calls.locateLeader(record.descriptor());
            return leader.isStandby() && (record.firstState().isEmpty() || hasTakenWrites(leader));
        } catch (AdminException noLeader) {
            return false; // The refusal must not wait for a shard that is down.
        }
    }

    private boolean hasTakenWrites(ReplicaStatus leader) {
        return leader.history().map(LogHistory::decode).stream()
                .flatMap(history -> history.lives().stream())
                .map(LogLife::group)
                .anyMatch(group -> group.equals(record.descriptor().chunkGroupId())
                        || group.equals(record.descriptor().groupId()));
    }

    private AdminException split() {
        return new AdminException(
                AdminError.SPLIT,
                "shard " + name + " was split, so its name cannot be used again, even after a removal; "
                        + (scope.options().name().isPresent() ? "choose another name with --as" : asCopy()));
    }

    private String asCopy() {
        return "restore it under another name with --only " + name + " --as NAME";
    }

    private boolean planCreation(boolean restoredEarlier) {
        Consensus engine = saved.descriptor().consensus();
        try {
            planWith(engine);
        } catch (AdminException e) {
            if (e.kind() == AdminError.SPLIT && restoredEarlier) {
                report.warn("shard " + name + " is left out, because it was split after its restore");
                return false;
            }
            if (e.kind() == AdminError.SPLIT) {
                throw split();
            }
            Map<String, String> options = new TreeMap<>(engine.options());
            if (e.kind() != AdminError.REFUSED || options.remove(Consensus.CODING) == null) {
                throw e;
            }
            planWith(new Consensus(engine.engine(), options));
            report.warn("shard " + name + " gets no erasure coding: " + e.getMessage());
        }
        int voters = RestoreTarget.wantedVoters(saved);
        if (record.descriptor().peers().size() < voters) {
            report.warn(
                    "shard " + name + " gets " + record.descriptor().peers().size() + " of its " + voters + " voters");
        }
        mark = continued(new Mark(name, scope.markId(), record.descriptor().chunkGroupId(), Stage.PLANNED, 0));
        return true;
    }

    private void planWith(Consensus engine) {
        request = target.request(saved, engine);
        ShardOps.Created dryRun = calls.onMetadata(ShardOps.CREATE, request.on(request.nodes(), true));
        record = dryRun.record();
        if (!dryRun.planned()) {
            throw exists();
        }
        new EngineChecks(calls).checkMembers(record.descriptor(), calls.deadline());
    }

    private void store(Mark next) {
        calls.onMetadata(BackupOps.ADVANCE, next);
        mark = next;
    }

    void announce() {
        if (mark.stage() == Stage.PLANNED) {
            store(mark);
        }
    }

    /** The mark comes first, so that a repeated restore recognizes the shard. */
    @Override
    public void reserve() {
        if (mark.stage() == Stage.PLANNED) {
            store(mark);
            record = new ShardCreation(calls, report::progress).reserve(request, calls.deadline());
            if (!isOfRecord(mark)) {
                throw exists();
            }
            store(mark.asReserved());
        }
    }

    @Override
    public void load() throws IOException {
        if (record.awaitsState()) {
            SavedState state = saved.state().orElseThrow();
            report.progress("loading shard " + name, state.sizeBytes());
            Optional<String> place =
                    backup.placeOf(state).filter(found -> scope.options().nodesMayRead());
            try {
                restoreOf(place).load(record);
            } catch (IOException e) {
                if (Thread.currentThread().isInterrupted()
                        || BackupSteps.clusterCause(e).isPresent()) {
                    throw e;
                }
                // A member that has restarted has lost what it was sent. One that is down fails the next attempt's
                // first call.
                report.progress(DiskErrors.describe(e) + "; trying again");
                restoreOf(place).load(record);
            }
        }
    }

    private ShardRestore restoreOf(Optional<String> place) throws IOException {
        LongConsumer progress = report.bytes("loaded");
        return new ShardRestore(
                admin,
                backup.open(saved, bytes -> {}),
                place,
                ArchiveRestore.Until.END,
                (lsn, bytes) -> progress.accept(bytes));
    }

    @Override
    public boolean opensByItself() {
        return saved.descriptor().consensus().isMultiMaster();
    }

    @Override
    public void open() throws IOException {
        if (mark.stage() != Stage.PLANNED) {
            return;
        }
        report.progress("starting shard " + name);
        awaitMembers();
        protection.separateFrom(backup.manifest());
        protection.carryLosses(backup.manifest().cluster());
        if (scope.options().files() && !saved.files().isEmpty()) {
            reportMissingFiles();
        }
        if (saved.state().isEmpty()) {
            new ShardCreation(calls, line -> {}).create(request);
        } else if (request.standby() && !saved.standby()) {
            promote();
        }
        store(mark.at(Stage.OPEN));
    }

    /** The shard serves before it has its files, and the restore may never come back for them. */
    private void reportMissingFiles() {
        calls.onMetadata(
                LossOps.RECORD,
                new PossibleLoss(
                        mark.idOfMissingFiles(),
                        name,
                        Optional.empty(),
                        Optional.empty(),
                        "its restore has not written all striped files yet; if that has stopped, run 'quorate "
                                + String.join(" ", scope.command()) + "' again",
                        System.currentTimeMillis()));
    }

    private void end() {
        if (!saved.files().isEmpty()) {
            calls.onMetadata(LossOps.CLEAR, new LossOps.Id(mark.idOfMissingFiles()));
        }
        store(mark.at(Stage.FINISHED));
    }

    private void awaitMembers() {
        long deadline = calls.deadline()
                + NANOS_PER_BYTE * saved.state().map(SavedState::sizeBytes).orElse(0L);
        calls.eventually(
                deadline,
                "shard " + name,
                () -> calls.onMetadata(ShardOps.LIST, new ShardOps.Find(Optional.of(name.value()))).shards().stream()
                        .filter(now -> now.descriptor().shard().equals(name) && now.state() == ShardInfo.State.ACTIVE)
                        .findAny()
                        .orElseThrow(() -> new AdminException(
                                AdminError.BEHIND,
                                "the members of shard " + name + " have not opened it; see 'quorate status'")));
        calls.awaitLeaderOrMaster(name, deadline);
    }

    private void promote() throws IOException {
        try {
            restoreOf(Optional.empty()).open(record);
        } catch (AdminException e) {
            if (e.kind() == AdminError.RESTORE_FENCED) {
                report.lacks(e.getMessage());
            } else if (e.kind() != AdminError.COMPLETE) {
                throw e;
            }
        }
    }

    /** Restores the witness, the observers and the tiering policy. */
    void configure() throws IOException {
        if (mark.stage() != Stage.OPEN) {
            return;
        }
        addMembers(Role.WITNESS);
        addMembers(Role.OBSERVER);

        protection.reportArchives();
        protection.reportOmissions(mark.group());
        if (saved.standby()) {
            report.warn("shard " + name + " is a standby, and takes no writes; attach, promote or remove it");
        } else if (saved.tiering().isPresent() && admin.typed().leader(name).isStandby()) {
            report.warn("run 'quorate raid tier' for shard " + name + " once it is promoted");
        } else if (saved.tiering().isPresent()) {
            restoreTiering(saved.tiering().get());
        }
        if (!saved.slots().isEmpty()) {
            report.warn("shard " + name + " had the slots " + saved.slots()
                    + "; set up their readers, standbys or archives again");
        }
        store(mark.at(Stage.CONFIGURED));
    }

    private void addMembers(Role role) {
        List<Peer> wanted = saved.descriptor().peers().stream()
                .filter(peer -> peer.role() == role)
                .toList();
        for (int i = 0; i < wanted.size(); i++) {
            List<Peer> members = admin.typed().leader(name).peers();
            if (members.stream().filter(peer -> peer.role() == role).count() <= i) {
                target.freeNode(wanted.get(i).id().node(), members)
                        .ifPresentOrElse(
                                node -> admin.addPeer(name, node.address(), role),
                                () -> report.warn("shard " + name + " has no node left for its "
                                        + role.name().toLowerCase(Locale.ROOT)));
            }
        }
    }

    private void restoreTiering(TierPolicy policy) throws IOException {
        Optional<StripeForm> form = fit(policy.form(), "old log");
        try (ClusterObjects objects = admin.objects(name)) {
            if (form.isPresent() && objects.list().tiering().isEmpty()) {
                objects.store().tier(Optional.of(new TierPolicy(form.get(), policy.keepBytes())));
            }
        }
    }

    private Optional<StripeForm> fit(StripeForm form, String use) {
        Optional<StripeForm> fitted = target.fit(form);
        if (!fitted.equals(Optional.of(form))) {
            report.warn("there are too few nodes for " + form.redundancy() + ", so shard " + name + " keeps " + use
                    + " as "
                    + fitted.map(narrower -> narrower.redundancy().toString()).orElse("copies"));
        }
        return fitted;
    }

    void finish() throws IOException {
        List<SavedFile> files =
                saved.files().subList(mark.files(), saved.files().size());
        if (files.isEmpty() || !scope.options().files()) {
            end();
            return;
        }
        if (mark.stage() == Stage.FINISHED) { // An earlier run has finished without the files.
            reportMissingFiles();
            mark = mark.at(Stage.CONFIGURED);
            calls.onMetadata(BackupOps.MARK, mark);
        }
        if (admin.typed().leader(name).isStandby()) {
            report.lacks("standby " + name + " cannot take its striped files; promote it, and repeat this command");
            return;
        }
        try (ClusterObjects objects = admin.objects(name)) {
            ObjectBatch batch = objects.store().batch();
            for (SavedFile file : files) {
                if (objects.store().find(file.name()).isEmpty()) {
                    report.progressOfFile("writing", name, file.name());
                    NewObject wanted = new NewObject(
                            file.name(), fit(file.form(), "such files").orElseThrow(), Optional.empty());
                    batch.write(wanted, backup.open(file, report.bytes("written")), file.sizeBytes());
                }
                store(mark.withNextFile());
            }
        }
        end();
    }
}
