package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Attachment;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Answers questions about one log on one node, from its state and the node's replicas. */
public record LocalLog(LineageState state, SiteView site) {
    /** The stamp with which a foreign shard is given up, since it has no link. */
    static final long FOREIGN_STAMP = 1;

    public Side sideOf(ShardId shard) {
        return new Side(site.cluster(), shard);
    }

    public Neighbors neighborsOf(FamilyMember member) {
        return new Neighbors(member, state.families());
    }

    private boolean holdsLog(ShardView replica) {
        return replica.member()
                .key()
                .filter(key -> key.root().equals(state.root()))
                .isPresent();
    }

    Optional<ShardView> replica(ShardId shard) {
        return site.replica(shard).filter(this::holdsLog);
    }

    public Optional<ShardView> led(ShardId shard) {
        return replica(shard).filter(ShardView::leads);
    }

    public ShardRole roleOf(ShardId shard) {
        return replica(shard)
                .filter(ShardView::hasLeader)
                .map(replica -> !replica.lacksLease()
                                && neighborsOf(replica.member()).state().takesWrites()
                        ? ShardRole.PRIMARY
                        : ShardRole.STANDBY)
                .orElse(ShardRole.NONE);
    }

    /** Returns the split or replaced sides whose successors this cluster may serve. One that never had the shard has restored those of another. */
    List<Side> endedSidesOf(ShardId shard) {
        Family family = state.family(shard);
        return (family.presenceOf(sideOf(shard)).isPresent()
                        ? Stream.of(sideOf(shard))
                        : family.sites().stream().map(Family.Site::side))
                .filter(new Endings(family)::hasEnded)
                .toList();
    }

    private Stream<ShardView> successorsOf(ShardId shard, List<Side> ended) {
        Endings endings = new Endings(state.family(shard));
        return ended.isEmpty()
                ? Stream.empty()
                : site.replicas().stream()
                        .filter(replica -> ended.stream()
                                .anyMatch(side -> endings.isSuccessorOf(
                                                side, replica.member().history())
                                        && !isCopyOf(endings.family().historyOf(side), replica)));
    }

    private boolean isCopyOf(LogHistory original, ShardView replica) {
        return state.copies()
                .anyMatch(copy ->
                        Timelines.begins(replica.member().history(), copy) && !Timelines.begins(original, copy));
    }

    /** Returns this node's local successors of a shard that take writes. */
    public List<ShardView> writableSuccessorsOf(ShardId shard) {
        return successorsOf(shard, endedSidesOf(shard))
                .filter(replica -> !replica.member().standby())
                .toList();
    }

    /** Returns true if this node has a half of any side's shard that takes writes, or whose primary has just been heard, as after a switchover. */
    public boolean seesHalfOf(ShardId shard) {
        List<Side> split = new Endings(state.family(shard))
                .splits().stream().map(it -> it.stored().side()).toList();
        return successorsOf(shard, split)
                .anyMatch(half -> !half.member().standby()
                        || half.hearsPrimary()
                                && !followsWhole(
                                        state.family(shard),
                                        split,
                                        half.member().history()));
    }

    /** A standby that was promoted in place of a split shard continues that shard's history too, and so do its own standbys. */
    private static boolean followsWhole(Family family, List<Side> split, LogHistory history) {
        Endings endings = new Endings(family);
        return !endings.isOfAnyHalf(history)
                && family.promotions().stream()
                        .filter(promotion -> Timelines.begins(history, promotion.history()))
                        .anyMatch(promotion -> split.stream()
                                .anyMatch(side ->
                                        !side.cluster().equals(promotion.side().cluster())
                                                && endings.isSuccessorOf(side, promotion.history())));
    }

    /** Returns what this node answers to a note for a shard name. An empty note is a question, and always gets the cluster's addresses. */
    public FamilyNote.Answer answerTo(FamilyNote note, ShardId shard) {
        Family family = note.family().equals(Family.EMPTY)
                ? withCopiesBeside(state.family(shard)).with(new Family.Site(sideOf(shard), 0, site.addresses()))
                : state.family(shard);
        boolean namesake = site.replica(shard)
                .filter(replica -> !replica.member().standby() && !holdsLog(replica))
                .isPresent();
        return new FamilyNote.Answer(
                site.cluster(),
                roleOf(shard),
                note.isBelievedBy(shard, family) ? family : family.withoutSecrets(),
                !writableSuccessorsOf(shard).isEmpty(),
                seesHalfOf(shard),
                namesake);
    }

    /** A shard that descends from a copy in its own cluster is a copy too, which a sender must know before it yields to it. */
    private Family withCopiesBeside(Family own) {
        return state.copies().reduce(own, Family::withCopy, Family::merge);
    }

    /** Returns what a primary tells a standby on each new connection. */
    public FamilyNote introduction(ShardView primary, Attachment attachment, Moment now) {
        FamilyMember member = primary.member();
        Family family = Recorder.contestedPredecessors(neighborsOf(member)).stream()
                .map(state::family)
                .reduce(state.family(member.side().shard()), Family::merge);
        return new FamilyNote(
                member.side(),
                state.root(),
                new Recorder(site, now).recorded(family, primary),
                Optional.of(attachment));
    }

    Stream<Partner> partnersOf(ShardId shard) {
        Family family = state.family(shard);
        FamilyKey key = new FamilyKey(shard, state.root());
        return family.partnersOf(sideOf(shard)).stream().flatMap(side -> Partner.allOf(key, family, side));
    }

    /** Returns the partners that this node calls. The metadata's nodes call for all families, including those of removed shards. */
    List<Partner> partners() {
        return state.families().keySet().stream()
                .filter(shard -> site.generationOf(ShardId.METADATA).isPresent()
                        || site.generationOf(shard).isPresent()
                        || !writableSuccessorsOf(shard).isEmpty())
                .flatMap(this::partnersOf)
                .toList();
    }

    /**
     * Returns the watched sides that took writes when they last answered, each at one address, if this shard or its local successors take
     * writes too. The successors of one split are left out, because the family of each half compares its copies.
     */
    public List<Partner> rivalsOf(ShardId shard) {
        boolean whole = roleOf(shard) == ShardRole.PRIMARY;
        Optional<LogHistory> successor = whole
                ? Optional.empty()
                : writableSuccessorsOf(shard).stream()
                        .map(it -> it.member().history())
                        .findAny();
        if (!whole && successor.isEmpty()) {
            return List.of();
        }
        Family family = state.family(shard);
        boolean otherSuccessors = whole || new Endings(family).count() > 1;
        Map<Side, Partner> rivals = new LinkedHashMap<>();
        forEachAnswer(shard, (partner, answer) -> {
            boolean writes = answer.role() == ShardRole.PRIMARY
                    || (otherSuccessors && answer.halves() || whole && answer.seesHalf())
                            && !mayMeanOwnHalves(shard, partner.side());
            if (writes
                    && answer.cluster().equals(partner.side().cluster())
                    && family.mustWatch(sideOf(shard), partner.side())
                    && successor
                            .filter(own -> family.differInCopies(own, family.historyOf(partner.side()))
                                    || new Endings(family).areOfOneSplit(own, partner.side()))
                            .isEmpty()) {
                rivals.putIfAbsent(partner.side(), partner);
            }
        });
        return List.copyOf(rivals.values());
    }

    /**
     * Returns the sides that may have taken writes beside a shard, or beside those whose place it has taken in its own cluster, at all their
     * addresses. The stored families tell that, so it holds after a restart, and for a side that is silent.
     */
    public List<Partner> possibleRivalsOf(FamilyMember member) {
        return Stream.concat(Stream.of(member.side().shard()), neighborsOf(member).ancestors().stream())
                .flatMap(shard -> {
                    Family family = state.family(shard);
                    return Stream.concat(
                            rivalsOf(shard).stream(),
                            partnersOf(shard)
                                    .filter(other -> shard.equals(member.side().shard())
                                            || !new Endings(family).areOfOneSplit(member.history(), other.side()))
                                    .filter(other -> family.mustWatch(sideOf(shard), other.side())
                                            && (family.mayBePrimary(other.side())
                                                    || tookWrites(
                                                            other,
                                                            shard.equals(member.side()
                                                                    .shard())))));
                })
                .distinct()
                .toList();
    }

    /** A side that was replaced still takes writes if it does not know its successor's name. */
    private boolean tookWrites(Partner partner, boolean whole) {
        return Optional.ofNullable(state.contacts().get(partner))
                .flatMap(Contact::answer)
                .filter(answer -> answer.cluster().equals(partner.side().cluster())
                        && (answer.role() == ShardRole.PRIMARY
                                || (answer.halves() || whole && answer.seesHalf())
                                        && !mayMeanOwnHalves(partner.key().shard(), partner.side())))
                .isPresent();
    }

    /** A half that shares its predecessor's family also hears of itself and its siblings, unless the other side is of a later split. */
    private boolean mayMeanOwnHalves(ShardId shard, Side other) {
        Endings endings = new Endings(state.family(shard));
        return replica(shard)
                .map(replica -> replica.member().history())
                .filter(endings::isOfAnyHalf)
                .filter(own -> endings.splitsOf(other).allMatch(split -> endings.isHalf(split, own)))
                .isPresent();
    }

    private Stream<ShardId> namesOf(FamilyMember member) {
        return Stream.concat(
                neighborsOf(member).predecessors().stream(),
                Stream.of(member.side().shard()));
    }

    /** Returns the shards of foreign clusters that take writes under the name and at the address of a side, as after the loss of its disks. */
    public List<Partner> namesakesOf(ShardId shard) {
        Family family = state.family(shard);
        Map<Side, Partner> found = new LinkedHashMap<>();
        forEachAnswer(shard, (partner, answer) -> {
            Side foreign = new Side(answer.cluster(), partner.side().shard());
            if (answer.namesake()
                    && !foreign.equals(partner.side())
                    && !foreign.cluster().equals(site.cluster())
                    && !family.isRemoved(partner.side())
                    && !family.isRemoved(foreign)
                    && !PrimaryFacts.isGivenUp(family, site.cluster(), foreign, FOREIGN_STAMP)) {
                found.putIfAbsent(foreign, new Partner(partner.key(), foreign, partner.address()));
            }
        });
        return List.copyOf(found.values());
    }

    /** An answer is up to date only if its partner is called again. */
    private void forEachAnswer(ShardId shard, BiConsumer<Partner, FamilyNote.Answer> reader) {
        state.contacts()
                .forEach((partner, last) -> last.answer()
                        .filter(answer -> partner.key().shard().equals(shard)
                                && last.dueNanos().isPresent())
                        .ifPresent(answer -> reader.accept(partner, answer)));
    }

    /** Returns the families, of a shard and its predecessors, in which a finding has given this name to a side without a slot. */
    public List<ShardId> familiesNaming(FamilyMember member, String name) {
        return namesOf(member)
                .filter(shard -> new PrimaryFacts(member, state.family(shard))
                                .linkNamed(name)
                                .isPresent()
                        || namesakesOf(shard).stream()
                                .anyMatch(
                                        it -> PrimaryFacts.slotNameOf(it.side()).equals(name)))
                .toList();
    }
}
