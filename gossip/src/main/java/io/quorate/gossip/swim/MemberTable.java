package io.quorate.gossip.swim;

import io.quorate.topology.PeerId;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MemberStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** What this member believes of the others. A claim is only ever replaced by one that overrides it. */
final class MemberTable {
    private record Tombstone(long sinceMillis, List<PeerId> accusers) {}

    private final SwimSettings settings;
    /** Sorted by id. */
    private final List<Member> members = new ArrayList<>();
    /** Invariant: has exactly the suspected members. */
    private final Map<PeerId, Suspicion> suspicions = new TreeMap<>();
    /** Invariant: has exactly the members that are not live. */
    private final Map<PeerId, Tombstone> tombstones = new TreeMap<>();

    private final Map<PeerId, List<PeerId>> refuted = new HashMap<>();

    MemberTable(SwimSettings settings) {
        this.settings = settings;
    }

    List<Member> all() {
        return members;
    }

    /** Returns the number of live members, this one included. */
    int live() {
        return members.size() - tombstones.size() + 1;
    }

    Optional<Member> find(PeerId id) {
        int index = indexOf(id);
        return index < 0 ? Optional.empty() : Optional.of(members.get(index));
    }

    boolean isLive(PeerId id) {
        return find(id).filter(Member::isLive).isPresent();
    }

    /**
     * Takes in a rumor, and returns true if it was news. A rumor of death only makes a live member a suspect, so a member that was cut off
     * cannot make others bury their healthy neighbours.
     */
    boolean merge(Rumor rumor, long nowMillis) {
        Optional<Member> known = find(rumor.member().id());
        if (known.isEmpty() && (members.size() >= SwimCore.MAX_MEMBERS || isExpired(rumor.ageMillis()))) {
            return false;
        }
        boolean hearsay = rumor.member().state() == MemberState.DEAD
                && known.filter(Member::isLive).isPresent();
        Member claim = hearsay ? rumor.member().withState(MemberState.SUSPECT) : rumor.member();
        boolean news = known.isEmpty() || claim.overrides(known.get());
        if (news) {
            put(claim, rumor, nowMillis);
        }
        if (claim.state() == MemberState.SUSPECT && (news || !known.get().overrides(claim))) {
            Suspicion suspicion = suspicions.get(claim.id());
            news |= suspicion.confirm(rumor.accusers());
            if (hearsay) {
                suspicion.shorten();
            }
        }
        return news;
    }

    private void put(Member claim, Rumor rumor, long nowMillis) {
        PeerId id = claim.id();
        List<PeerId> accusers = accusers(id);
        if (claim.isLive() && !accusers.isEmpty()) {
            refuted.put(id, List.copyOf(accusers));
        }
        suspicions.remove(id);
        tombstones.remove(id);
        int index = indexOf(id);
        if (index < 0) {
            members.add(-index - 1, claim);
        } else {
            members.set(index, claim);
        }
        if (claim.state() == MemberState.SUSPECT) {
            suspicions.put(id, new Suspicion(settings, live(), nowMillis));
        } else if (!claim.isLive()) {
            tombstones.put(id, new Tombstone(nowMillis - rumor.ageMillis(), rumor.accusers()));
        }
    }

    /** Declares the members dead whose suspicion has run out, and returns them. */
    List<PeerId> expireSuspicions(long nowMillis) {
        List<PeerId> expired = new ArrayList<>();
        suspicions.forEach((id, suspicion) -> {
            if (suspicion.hasExpired(nowMillis)) {
                expired.add(id);
            }
        });
        for (PeerId id : expired) {
            Member dead = find(id).orElseThrow().withState(MemberState.DEAD);
            put(dead, new Rumor(dead, accusers(id), 0), nowMillis);
        }
        return expired;
    }

    /** Drops the tombstones that are older than the retention, and returns their ids. */
    List<PeerId> forget(long nowMillis) {
        List<PeerId> old = tombstones.keySet().stream()
                .filter(id -> isExpired(nowMillis - tombstones.get(id).sinceMillis()))
                .toList();
        for (PeerId id : old) {
            members.remove(indexOf(id));
            tombstones.remove(id);
            refuted.remove(id);
        }
        return old;
    }

    List<Member> dead() {
        return tombstones.keySet().stream()
                .map(id -> members.get(indexOf(id)))
                .filter(member -> member.state() == MemberState.DEAD)
                .toList();
    }

    /** Picks up to {@code count} distinct members. It finds fewer only if there are no more, however few are eligible. */
    List<Member> pick(int count, Predicate<Member> eligible, RandomGenerator random) {
        List<Member> picked = new ArrayList<>();
        Predicate<Member> unpicked = eligible.and(member -> !picked.contains(member));
        for (int i = 0; i < count && i < members.size(); i++) {
            firstFrom(random.nextInt(members.size()), unpicked).ifPresent(picked::add);
        }
        return picked;
    }

    /** Returns the next live member in the ring of ids. */
    Optional<Member> successor(PeerId self) {
        return firstFrom(-indexOf(self) - 1, Member::isLive);
    }

    private Optional<Member> firstFrom(int start, Predicate<Member> eligible) {
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get((start + i) % members.size());
            if (eligible.test(member)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    Rumor rumor(Member member, long nowMillis) {
        long age = member.isLive() ? 0 : nowMillis - tombstones.get(member.id()).sinceMillis();
        return new Rumor(member, accusers(member.id()), age);
    }

    MemberStatus status(Member member) {
        return new MemberStatus(member, accusers(member.id()), refuted.getOrDefault(member.id(), List.of()));
    }

    private List<PeerId> accusers(PeerId id) {
        Suspicion suspicion = suspicions.get(id);
        if (suspicion != null) {
            return suspicion.accusers();
        }
        Tombstone tombstone = tombstones.get(id);
        return tombstone == null ? List.of() : tombstone.accusers();
    }

    private boolean isExpired(long ageMillis) {
        return ageMillis >= settings.retention().toMillis();
    }

    /** Returns the index, or -1 minus the index at which the id belongs. */
    private int indexOf(PeerId id) {
        int low = 0;
        int high = members.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = members.get(middle).id().compareTo(id);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }
}
