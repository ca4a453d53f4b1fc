package io.quorate.paxos.engine;

import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.PaxosReplica;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The callers that wait for a replica. Their futures complete on another thread, since callers may block in them. Owned by the event loop. */
final class Requests {
    private record DiskQuestion(PeerId voter, long epoch, long index, CompletableFuture<Long> answer) {}

    private final Executor answers;
    private final Map<Long, CompletableFuture<Long>> reads = new HashMap<>();
    private final Map<Long, CompletableFuture<Void>> changes = new HashMap<>();
    private final Queue<CompletableFuture<Void>> compactions = new ArrayDeque<>();
    private final List<DiskQuestion> questions = new ArrayList<>();
    private long lastId;

    Requests(Executor answers) {
        this.answers = answers;
    }

    long addRead(CompletableFuture<Long> answer) {
        reads.put(++lastId, answer);
        return lastId;
    }

    void confirmed(Action.ReadConfirmed read) {
        complete(reads.remove(read.id()), read.index());
    }

    void failed(Action.ReadFailed read) {
        fail(reads.remove(read.id()), new ReadUnavailableException(RejectReason.NOT_LEADER, read.reason()));
    }

    long addChange(CompletableFuture<Void> answer) {
        changes.put(++lastId, answer);
        return lastId;
    }

    void finished(Action.Finished change) {
        CompletableFuture<Void> answer = changes.remove(change.id());
        change.failure()
                .ifPresentOrElse(
                        failure -> fail(answer, new MembershipException(failure.fate(), failure.message())),
                        () -> complete(answer, null));
    }

    void addCompaction(CompletableFuture<Void> answer) {
        compactions.add(answer);
    }

    void trimmed() {
        complete(compactions.poll(), null);
    }

    void addQuestion(PeerId voter, long epoch, long index, CompletableFuture<Long> answer) {
        questions.add(new DiskQuestion(voter, epoch, index, answer));
    }

    boolean hasQuestions() {
        return !questions.isEmpty();
    }

    /** Answers the questions about a voter's disk that has reached the index; with {@code all}, the others too. */
    void answerQuestions(PaxosReplica replica, boolean all) {
        questions.removeIf(question -> {
            // An entry that was chosen in an earlier epoch is in the log of this leader's present epoch as well.
            boolean chosen = replica.prefixAt(question.index())
                    .filter(prefix -> prefix.epoch() == question.epoch())
                    .isPresent();
            long durable =
                    replica.durableOn(question.voter(), chosen ? replica.view().epoch() : question.epoch());
            boolean due = all || durable >= question.index();
            if (due) {
                complete(question.answer(), durable);
            }
            return due;
        });
    }

    /** Answers everything, because the replica has stopped. */
    void abandon(String why) {
        reads.values().forEach(read -> fail(read, new ReadUnavailableException(RejectReason.UNAVAILABLE, why)));
        String unknown = why + "; the change may still happen, so check the members and the leader before trying again";
        changes.values().forEach(change -> fail(change, new MembershipException(Fate.INDETERMINATE, unknown)));
        compactions.forEach(compaction -> fail(compaction, new IllegalStateException(why)));
        questions.forEach(question -> complete(question.answer(), -1L));
        reads.clear();
        changes.clear();
        compactions.clear();
        questions.clear();
    }

    private <T> void complete(CompletableFuture<T> answer, T value) {
        if (answer != null) {
            answers.execute(() -> answer.complete(value));
        }
    }

    void fail(CompletableFuture<?> answer, RuntimeException failure) {
        if (answer != null) {
            answers.execute(() -> answer.completeExceptionally(failure));
        }
    }
}
