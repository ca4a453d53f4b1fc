package io.quorate.paxos.engine;

import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.Prefix;
import io.quorate.paxos.core.ReplicaProgress;
import io.quorate.paxos.core.Vote;
import io.quorate.paxos.core.VoteMerge;
import io.quorate.paxos.storage.GroupRecords;
import io.quorate.paxos.wire.ValueCodec;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.recovery.LogExtent;
import io.quorate.wal.recovery.LogSalvage;
import io.quorate.wal.recovery.SurvivingLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A replica's votes, for the recovery from a lost majority. {@link VoteMerge} has the rule. */
record PaxosSalvage(LogExtent extent, GroupRecords disk, Prefixes prefixes) implements LogSalvage {
    /** Looks up what the chosen log determines up to an index. */
    @FunctionalInterface
    interface Prefixes {
        Optional<Prefix> at(long index) throws IOException;
    }

    static PaxosSalvage of(ReplicaProgress at, long epoch, GroupRecords disk, Prefixes prefixes) throws IOException {
        disk.flush();
        return new PaxosSalvage(new LogExtent(at.base() + 1, at.logged(), epoch, at.committed()), disk, prefixes);
    }

    @Override
    public Bytes read(long index) {
        Encoder out = new Encoder();
        ValueCodec.writeVote(
                out, disk.read(index, index, 1).stream().findFirst().orElseGet(() -> Vote.damaged(index)));
        return out.toBytes();
    }

    @Override
    public void merge(long epoch, long index, List<SurvivingLog> others, Entries into) throws IOException {
        VoteMerge merge = new VoteMerge(prefixes.at(index)
                .orElseThrow(() -> new IOException("the Paxos log does not continue its checkpoint at " + index)));
        List<SurvivingLog> logs = new ArrayList<>(List.of(this));
        logs.addAll(others);
        Optional<Action.Deliver> next = merge.next(votes(logs, index + 1));
        while (next.isPresent()) {
            into.accept(next.get().epoch(), next.get().index(), next.get().payload());
            next = merge.next(votes(logs, next.get().index() + 1));
        }
    }

    private static List<VoteMerge.Held> votes(List<SurvivingLog> logs, long slot) throws IOException {
        List<VoteMerge.Held> votes = new ArrayList<>();
        for (SurvivingLog log : logs) {
            if (log.extent().has(slot)) {
                VoteMerge.Held held = new VoteMerge.Held(
                        Decoder.decode("a survivor's vote", log.read(slot), ValueCodec::readVote),
                        slot <= log.extent().committed());
                if (held.chosen() && held.vote().entry().isWhole()) {
                    return List.of(held);
                }
                votes.add(held);
            }
        }
        if (votes.stream().anyMatch(held -> held.vote().isDamaged())) {
            throw new IOException(
                    "a survivor's vote for slot " + slot + " is damaged, and no other knows the chosen value");
        }
        return votes;
    }
}
