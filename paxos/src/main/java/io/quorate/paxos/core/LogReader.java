package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Reads votes from memory or through the shell, for this replica's deliveries and for the requests of its peers. */
final class LogReader {
    private final Context context;
    private final SlotLog log;
    private final Coding coding;
    private final Map<Long, Consumer<List<Vote>>> loads = new HashMap<>();

    /** The peers for which a load is under way. Their further requests are dropped, which bounds the loads. */
    private final Set<PeerId> fetching = new HashSet<>();

    private final Set<PeerId> gathering = new HashSet<>();
    private long lastLoad;

    LogReader(Context context, SlotLog log, Coding coding) {
        this.context = context;
        this.log = log;
        this.coding = coding;
    }

    /** Passes one page of votes from a slot after the base to the consumer, now or when it is loaded. */
    void read(long from, long to, Consumer<List<Vote>> consumer) {
        if (from > to || from >= log.first()) {
            consumer.accept(log.page(from, to));
            return;
        }
        loads.put(++lastLoad, consumer);
        int page = context.settings.messageBytes();
        int maxBytes = context.memoryScarce ? Math.min(page, context.cacheBytes()) : page;
        context.emit(new Action.Load(lastLoad, from, Math.min(to, log.first() - 1), maxBytes));
    }

    void loaded(long id, List<Vote> votes) {
        Consumer<List<Vote>> consumer = loads.remove(id);
        if (consumer == null) {
            throw context.bug("load " + id + " is answered, but is not under way");
        }
        consumer.accept(votes);
    }

    void serve(PeerId peer, Message.Fetch fetch) {
        if (fetch.from() <= log.base()) {
            context.send(peer, new Message.Fetched(log.base(), log.committed(), List.of()));
        } else if (fetching.add(peer)) {
            read(fetch.from(), log.committed(), votes -> {
                fetching.remove(peer);
                context.send(peer, new Message.Fetched(log.base(), log.committed(), votes));
            });
        }
    }

    void serve(PeerId peer, Message.Gather gather) {
        if (!gathering.add(peer)) {
            return;
        }
        TreeSet<Long> wanted = new TreeSet<>(gather.slots());
        wanted.removeIf(slot -> slot <= log.base() || slot > log.last());
        Consumer<List<Vote>> reply = votes -> {
            gathering.remove(peer);
            List<Vote> parts = votes.stream()
                    .filter(vote -> wanted.contains(vote.slot()))
                    .map(vote -> cut(vote, gather.cut()))
                    .toList();
            context.send(peer, new Message.Gathered(log.base(), log.committed(), parts));
        };
        if (wanted.isEmpty()) {
            reply.accept(List.of());
        } else {
            read(wanted.first(), wanted.last(), reply);
        }
    }

    private Vote cut(Vote vote, Optional<Cut> cut) {
        if (cut.isPresent() && vote.entry() instanceof Entry.Payload payload) {
            return new Vote(vote.slot(), vote.ballot(), coding.share(payload, cut.get()));
        }
        return vote;
    }
}
