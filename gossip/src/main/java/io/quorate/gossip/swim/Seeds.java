package io.quorate.gossip.swim;

import io.quorate.gossip.swim.SwimMessage.Kind;
import io.quorate.wal.membership.Member;
import io.quorate.wal.retry.Backoff;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Offers an exchange to each seed address that no live member has. The wait doubles from one period up to the exchange interval. */
final class Seeds {
    private record Attempt(long dueAt, long waitMillis) {}

    private final SwimState state;
    private final Map<String, Attempt> attempts = new TreeMap<>();
    private Set<String> addresses = Set.of();
    private long nextCheckAt;

    Seeds(SwimState state) {
        this.state = state;
    }

    void set(Collection<String> next) {
        addresses = Set.copyOf(next);
        nextCheckAt = state.now;
    }

    void tick() {
        if (addresses.isEmpty() || state.now < nextCheckAt) {
            return;
        }
        nextCheckAt = state.now + state.period();
        Set<String> vacant = new TreeSet<>(addresses);
        vacant.remove(state.self.address());
        state.table.all().stream().filter(Member::isLive).forEach(member -> vacant.remove(member.address()));
        attempts.keySet().retainAll(vacant);
        vacant.forEach(address -> attempts.putIfAbsent(address, new Attempt(state.now, state.period())));
        List<String> due = attempts.entrySet().stream()
                .filter(attempt -> attempt.getValue().dueAt() <= state.now)
                .sorted((one, other) ->
                        Long.compare(one.getValue().dueAt(), other.getValue().dueAt()))
                .limit(state.settings.fanout())
                .map(Map.Entry::getKey)
                .toList();
        for (String address : due) {
            long wait = attempts.get(address).waitMillis();
            long longest = state.settings.exchangeInterval().toMillis();
            attempts.put(address, new Attempt(state.now + wait, new Backoff(state.period(), longest).after(wait)));
            state.sendTable(Kind.EXCHANGE, address, Optional.empty());
        }
    }

    /** Returns the addresses that no member has at all, whether live or not. */
    List<String> unanswered() {
        Set<String> unknown = new TreeSet<>(addresses);
        unknown.remove(state.self.address());
        state.table.all().forEach(member -> unknown.remove(member.address()));
        return List.copyOf(unknown);
    }
}
