package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.slot.Slot;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Stops a shard's writes while the log that slots or a witness retain {@linkplain DiskGuard#isCrowdedBy crowds} the disk of the leader,
 * of a witness, or of a voter that the majority needs, and while the index of a witness's log takes all the heap that it may.
 * No reader loses its position, and the other shards keep their room. The leader asks the members after every few megabytes of writes, and
 * each second while it refuses, or writes to a witness. A member that does not answer sets no limit. Thread-safe.
 */
public final class RetentionLimit {

    private static final long CHECK_BYTES = 4 << 20;

    private final ShardContext shard;
    private final LongSupplier retainedBytes;
    private final AtomicLong uncheckedBytes = new AtomicLong();
    private final Set<PeerId> asking = ConcurrentHashMap.newKeySet();
    private final Map<PeerId, String> crowded = new ConcurrentHashMap<>();
    private final Set<PeerId> silent = ConcurrentHashMap.newKeySet();

    /** @param retainedBytes measures what this replica retains on its own disk */
    public RetentionLimit(ShardContext shard, LongSupplier retainedBytes) {
        this.shard = shard;
        this.retainedBytes = retainedBytes;
    }

    /** Returns the size of the log that this replica retains for slots or as a witness. */
    public long retainedBytes() {
        return retainedBytes.getAsLong();
    }

    /** Returns the size of the log that this replica retains if that is too much, and otherwise 0. */
    public long excessBytes() {
        long retained = retainedBytes.getAsLong();
        boolean isTooMuch = shard.node().disk().isCrowdedBy(retained)
                || shard.health().logDemand().isOutOfHeap();
        return isTooMuch ? retained : 0;
    }

    /** Returns why this replica refuses writes if it leads. */
    public Optional<String> problem() {
        return crowded.isEmpty() || canDoWithoutCrowded()
                ? Optional.empty()
                : crowded.values().stream().sorted().findFirst();
    }

    private boolean canDoWithoutCrowded() {
        List<Peer> voters = shard.group().peers().stream()
                .filter(member -> member.role().votes())
                .toList();
        long withRoom = voters.stream()
                .map(Peer::id)
                .filter(voter -> !crowded.containsKey(voter) && !silent.contains(voter))
                .count();
        return withRoom > voters.size() / 2
                && !crowded.containsKey(shard.node().self())
                && voters.stream().noneMatch(voter -> voter.role() == Role.WITNESS && crowded.containsKey(voter.id()));
    }

    Optional<Rejected> refusal() {
        return problem()
                .map(why -> new Rejected(
                        RejectReason.DISK_FULL, "shard " + shard.descriptor().shard() + ": " + why));
    }

    void submitted(long bytes) {
        if (uncheckedBytes.addAndGet(bytes) >= CHECK_BYTES) {
            checkSoon();
        }
    }

    /** Is called each second on the leader. Small entries fill a witness's heap long before their bytes call for a check. */
    public void watch() {
        if (problem().isPresent()
                || uncheckedBytes.get() > 0
                        && shard.group().peers().stream().anyMatch(member -> member.role() == Role.WITNESS)) {
            checkSoon();
        }
    }

    /** Checks again in the background. The metadata has no limit, because every remedy needs it. */
    public void checkSoon() {
        uncheckedBytes.set(0);
        if (!shard.descriptor().shard().equals(ShardId.METADATA)) {
            shard.node().executors().workers().execute(this::check);
        }
    }

    private void check() {
        boolean retains = retainedBytes.getAsLong() > DiskGuard.MIN_RETAINED_BYTES;
        List<Peer> holders = shard.group().peers().stream()
                .filter(member -> retains && member.role().votes() || member.role() == Role.WITNESS)
                .toList();
        crowded.keySet().retainAll(holders.stream().map(Peer::id).toList());
        silent.retainAll(holders.stream().map(Peer::id).toList());
        for (Peer member : holders) {
            if (member.id().equals(shard.node().self())) {
                note(member, excessBytes());
            } else if (asking.add(member.id())) {
                shard.node()
                        .peers()
                        .excessBytes(member, shard.descriptor().groupId())
                        .whenComplete((bytes, silence) -> {
                            if (silence == null) {
                                silent.remove(member.id());
                            } else {
                                silent.add(member.id());
                            }
                            note(member, silence == null ? bytes : 0);
                            asking.remove(member.id());
                        });
            }
        }
    }

    private void note(Peer member, long excessBytes) {
        if (excessBytes == 0) {
            crowded.remove(member.id());
            return;
        }
        String slowest = shard.state().facts().slots().stream()
                .filter(Slot::holdsBack)
                .min(Comparator.comparing(Slot::confirmed))
                .map(Slot::name)
                .orElse("");
        String holder = member.role() == Role.WITNESS
                ? "a voter that is down or lags; start that voter, or run 'quorate peers remove'"
                : "slot '" + slowest + "'; let its reader catch up, or run 'quorate slots drop'";
        crowded.put(
                member.id(),
                "writes are refused (DISK_FULL), because " + member.id().node() + " is short of "
                        + (member.role() == Role.WITNESS ? "space or heap" : "space") + " and retains "
                        + (excessBytes >> 20) + " MiB of log for " + holder);
    }
}
