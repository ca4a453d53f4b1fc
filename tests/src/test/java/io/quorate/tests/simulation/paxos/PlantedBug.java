package io.quorate.tests.simulation.paxos;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.util.List;

/** Bugs that the simulation must find, each with the rule that it breaks. Every rule has at least one. */
enum PlantedBug {
    UNSYNCED_PROMISE(
            PaxosRule.PROMISE_IS_DURABLE, ofCore("Acceptor", "journal.afterSync(reply);", "context.emit(reply);")),

    /** The first campaign after a restart takes up the ballot that the replica last used. */
    REUSED_BALLOT(PaxosRule.BALLOT_USED_ONCE, ofCore("Canvass", "Ballot nextBallot() {", """
                    private boolean campaigned;
                    Ballot nextBallot() {
                        Ballot last = acceptor.promised();
                        boolean reuses = !campaigned && last.configuration() == log.configuration().number()
                                && last.seat() == log.configuration().seat(context.self);
                        campaigned = true;
                        if (reuses) {
                            return last;
                        }""")),

    QUORUM_ONE_SHORT(
            PaxosRule.COMMITTED_IS_CHOSEN,
            ofCore("Leadership", ": holders >= majority;", ": holders >= majority - 1;")),

    /** A new leader puts a no-op wherever its own log has no vote, whatever the promises say. */
    GAP_FILLED_WITHOUT_PHASE_ONE(
            PaxosRule.ONE_VALUE_PER_SLOT,
            ofCore(
                    "PhaseOne",
                    "votes.getOrDefault(slot, List.of())",
                    "slot > log.last() ? List.of() : votes.getOrDefault(slot, List.of())")),

    SLOT_AFTER_A_STOP_SIGN(
            PaxosRule.COMMITTED_IS_CHOSEN,
            ofCore(
                    "Leadership",
                    "sealed = true;",
                    "place(new Entry.Payload(ballot, Bytes.utf8(\"a any late\")), List.of()); sealed = true;")),

    CODED_COMMIT_AT_K(
            PaxosRule.COMMITTED_IS_CHOSEN,
            ofCore("Leadership", "holders >= codedQuorum() ||", "holders >= context.settings.dataShares() ||")),

    /**
     * The core proposes a recovered value again only as full copies, so that all shares of a value have one ballot. The further patches
     * are harmless by themselves: they let a new leader send shares again, as other implementations do.
     */
    SHARES_GROUPED_BY_BALLOT(
            PaxosRule.ONE_VALUE_PER_SLOT,
            ofCore("PhaseOne", "isSameValue(vote, highest)", "vote.ballot().equals(highest.ballot())"),
            ofCore("Leadership", "place(entry, List.of()));", """
                    place(entry, entry instanceof Entry.Payload payload && replication.last() < log.last()
                            && log.vote(replication.last() + 1).entry() instanceof Entry.Share own
                            && own.origin().equals(payload.origin())
                            && own.cut().dataShares() == context.settings.dataShares()
                        ? coding.split(payload, context.settings.dataShares(), voters) : List.of()));"""),
            ofCore("Leadership", "boolean lostQuorum =", "boolean lostQuorum = ready &&")),

    READ_WITHOUT_THE_PROBE(
            PaxosRule.READ_IS_CURRENT, ofCore("ReadProbes", "return count >= majority;", "return true;")),

    PROMISE_FORGOTTEN_IN_A_RESTART(
            PaxosRule.PROMISE_NEVER_FALLS,
            ofCore("Acceptor", "promised = recovered.state().promised();", "promised = Ballot.ZERO;")),

    DAMAGE_TAKEN_FOR_NO_VOTE(PaxosRule.ONE_VALUE_PER_SLOT, ofCore("PhaseOne", "answer.damaged.add(vote.slot());", "")),

    MEMBERS_CHANGED_WITH_ONLY_SHARES(
            PaxosRule.CHOSEN_IS_NEVER_LOST, ofCore("Changes", "planned.neededWhole = leadership.suspendCoding();", "")),

    VOID_PROPOSAL_DELIVERED(
            PaxosRule.PROPOSALS_COMMIT_AS_A_PREFIX,
            ofCore("Prefix", "intact && entry instanceof Entry.Payload", "entry instanceof Entry.Payload")),

    EPOCH_OF_THE_CURRENT_LEADER(
            PaxosRule.EPOCHS_AGREE,
            ofCore("Delivery", "Deliver(prefix.epoch(),", "Deliver(log.history().head().epoch(),")),

    MISSING_SHARE_NOT_REBUILT(
            PaxosRule.DELIVERS_THE_CHOSEN_LOG,
            ofCore("Coding", "codec(cut).rebuild(chunks, size, present); byte[] payload", "byte[] payload")),

    CHANGE_REPORTED_AT_ITS_STOP_SIGN(
            PaxosRule.REPORTS_ARE_TRUE, ofCore("Changes", "!log.history().head().awaitsFirstLeader()", "true")),

    CHECKPOINT_NEVER_FETCHED(PaxosRule.PROGRESS, ofCore("CatchUp", "fetched.base() > log.committed()", "false")),

    CHECKPOINT_INSTALLED_WITHOUT_ITS_DATA(
            PaxosRule.EQUAL_STATE,
            ofModel(
                    "ReplicaApplication",
                    "state = checkpoint;",
                    "state = new Registers(checkpoint.index(), state.digest(), state.values());")),

    READ_SERVED_BEFORE_ITS_INDEX_IS_APPLIED(
            PaxosRule.LINEARIZABLE, ofModel("ReplicaApplication", "read.index() <= state.index()", "true"));

    final PaxosRule breaks;
    /** The first is the bug; any others only prepare for it. */
    final List<Patch> patches;

    PlantedBug(PaxosRule breaks, Patch... patches) {
        this.breaks = breaks;
        this.patches = List.of(patches);
    }

    static Patch ofCore(String className, String before, String after) {
        return Patch.ofMain("paxos", "io.quorate.paxos.core." + className, before, after);
    }

    private static Patch ofModel(String className, String before, String after) {
        return Patch.ofTest("io.quorate.tests.simulation.paxos." + className, before, after);
    }
}
