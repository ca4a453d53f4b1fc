package io.quorate.statemachine.raft.group;

import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.quorum.VoterSets;
import io.quorate.wal.engine.GroupClosedException;
import io.quorate.wal.engine.GroupVoters;
import io.quorate.wal.engine.LeaderContact;
import io.quorate.wal.engine.LogProgress;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;

/**
 * What Ratis knows of one group on this node, in our words. Every call looks anew: of a group that was closed meanwhile nothing is
 * known, and it does not lead; where there is no such answer a {@link GroupClosedException} says so.
 */
public final class RaftView implements GroupView {
    /** Ratis knows no witnesses: in its configurations this stands in place of an address that we have no use for. */
    private static final String WITNESS = "witness";

    private final Supplier<RaftServer> server;
    private final RaftGroupId group;
    private final LongSupplier truncations;
    private final AddressBook addresses;
    /** Of the configuration that was seen last: every answer to a client names the members, and they hardly ever change. */
    private volatile Optional<Known> known = Optional.empty();

    private volatile Optional<PeerId> self = Optional.empty();

    private record Known(RaftConfiguration configuration, Map<RaftPeerId, Peer> peers, Optional<GroupVoters> members) {}

    /** @param truncations of the log, as {@link io.quorate.statemachine.raft.sync.LogDirectorySync#truncations} */
    public RaftView(Supplier<RaftServer> server, RaftGroupId group, LongSupplier truncations) {
        this(server, group, new AddressBook(), truncations);
    }

    /** A view whose {@link #leader} has its current address. */
    public RaftView(Supplier<RaftServer> server, RaftGroupId group, AddressBook addresses, LongSupplier truncations) {
        this.addresses = addresses;
        this.server = server;
        this.group = group;
        this.truncations = truncations;
    }

    /**
     * Empty once the group is closed or removed, and while it is being opened. A division that closed itself stays in the server's
     * list.
     */
    public Optional<RaftServer.Division> open() {
        try {
            RaftServer.Division division = server.get().getDivision(group);
            division.getRaftLog(); // Ratis has no other sign of a group that it has not opened yet
            return Optional.of(division).filter(known -> known.getInfo().getLifeCycleState() != LifeCycle.State.CLOSED);
        } catch (IOException | IllegalStateException notOpen) {
            return Optional.empty(); // no such group, the server is closed, or no log yet: there is no other reason
        }
    }

    /** @throws GroupClosedException if it is closed or removed */
    public RaftServer.Division division() {
        return open().orElseThrow(() -> new GroupClosedException(group.toString()));
    }

    /**
     * Returns the term and index of the log's last entry, if it has one.
     *
     * @throws GroupClosedException also while the group closes, because Ratis closes the log before the group says so
     */
    public Optional<TermIndex> lastEntry() {
        RaftLog raftLog = log();
        try {
            return Optional.ofNullable(raftLog.getLastEntryTermIndex());
        } catch (IllegalStateException closed) {
            throw new GroupClosedException(group.toString());
        }
    }

    @Override
    public PeerId self() {
        if (self.isEmpty()) {
            self = Optional.of(PeerId.parse(server.get().getId().toString()));
        }
        return self.get();
    }

    @Override
    public long term() {
        return division().getInfo().getCurrentTerm();
    }

    @Override
    public boolean leads() {
        return open().map(division -> division.getInfo().isLeader()).orElse(false);
    }

    /** Whether this replica can be elected, as far as Ratis knows; once it has heard of its leader since it was let in. */
    public PeerCalls.Running running() {
        try {
            LifeCycle.State state = server.get().getDivision(group).getInfo().getLifeCycleState();
            if (state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION) {
                return PeerCalls.Running.WILL_NOT;
            }
            return state.isRunning() ? PeerCalls.Running.RUNS : PeerCalls.Running.STARTING;
        } catch (IOException removed) {
            return PeerCalls.Running.WILL_NOT;
        }
    }

    /**
     * False while this replica leads but has not yet applied what earlier leaders committed. Ratis says so before {@link
     * io.quorate.statemachine.store.apply.GroupEvents#leaderReady}: the last of it may not be in the store yet, but {@link io.quorate.statemachine.store.apply.AppliedState#clusterTimeMillis} covers it.
     */
    public boolean mayAppend() {
        return open().map(division -> division.getInfo().isLeaderReady()
                        || !division.getInfo().isLeader())
                .orElse(true);
    }

    /**
     * Returns true if this replica cannot campaign, but an election may need its vote: its newest configuration lacks it, or is removing
     * it from an even number of voters. It also answers after the group has closed itself.
     */
    public boolean mayOnlyVote() {
        try {
            RaftServer.Division division = server.get().getDivision(group);
            RaftConfiguration latest = division.getRaftConf();
            return latest.getPeer(division.getId()) == null
                    || !ids(latest.getCurrentPeers()).contains(self())
                            && latest.getPreviousPeers().size() % 2 == 0;
        } catch (IOException removed) {
            return false;
        }
    }

    public RaftLog log() {
        return division().getRaftLog();
    }

    @Override
    public long committedIndex() {
        return log().getLastCommittedIndex();
    }

    @Override
    public long termAt(long index) {
        TermIndex found = index < 0 ? null : log().getTermIndex(index);
        return found == null ? -1 : found.getTerm();
    }

    /** As {@link #termAt}, but {@link PeerCalls#PURGED} for what lies behind a durable checkpoint and in the log no more. */
    long termAtOrPurged(long index) {
        long term = termAt(index);
        return term == -1 && index >= 0 && index < log().getStartIndex() ? PeerCalls.PURGED : term;
    }

    @Override
    public PeerCalls.LogState logState(long index) {
        long before = truncations.getAsLong();
        long flushed = log().getFlushIndex();
        long termAtIndex = termAtOrPurged(index);
        boolean truncated = before < 0 || truncations.getAsLong() != before;
        return new PeerCalls.LogState(term(), truncated ? -1 : flushed, termAtIndex);
    }

    /** Never a witness, of which nothing can be asked. */
    @Override
    public Optional<Peer> leader() {
        return open().flatMap(division -> Optional.ofNullable(division.getInfo().getLeaderId())
                        .map(known(division).peers()::get))
                .filter(leader -> leader.role().holdsData())
                .map(addresses::locate);
    }

    /** Returns the time since the leader's last message; 0 if this replica follows no leader, or is still handling a message. */
    public long leaderSilenceMillis() {
        return open().map(RaftServer.Division::getInfo)
                .filter(info -> info.isFollower())
                .map(info -> info.getRoleInfoProto().getFollowerInfo())
                .filter(follower -> follower.getOutstandingOp() == 0)
                .map(follower -> follower.getLeaderInfo().getLastRpcElapsedTimeMs())
                .orElse(0L);
    }

    /** On a leader, returns the time within which a majority has answered. */
    public Optional<Duration> majoritySilence() {
        return open().flatMap(division -> {
            Map<RaftPeerId, Peer> members = known(division).peers();
            Map<PeerId, Duration> silences = new HashMap<>();
            for (ServerRpcProto follower :
                    division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
                Peer peer = members.get(RaftPeerId.valueOf(follower.getId().getId()));
                if (peer != null) {
                    silences.put(peer.id(), Duration.ofMillis(follower.getLastRpcElapsedTimeMs()));
                }
            }
            silences.put(self(), Duration.ZERO);
            return known(division).members().flatMap(voters -> LeaderContact.ofMajority(voters, silences));
        });
    }

    public List<Peer> peers() {
        return open().map(division -> List.copyOf(known(division).peers().values()))
                .orElse(List.of());
    }

    public static Set<Peer> peersOf(RaftConfiguration configuration) {
        return Set.copyOf(read(configuration).peers().values());
    }

    /** Ratis does not change a configuration, but puts another one in its place. */
    private Known known(RaftServer.Division division) {
        RaftConfiguration latest = division.getRaftConf();
        Optional<Known> last = known;
        if (last.isPresent() && last.get().configuration() == latest) {
            return last.get();
        }
        Known read = read(latest);
        known = Optional.of(read);
        return read;
    }

    private static Known read(RaftConfiguration configuration) {
        Map<RaftPeerId, Peer> peers = new LinkedHashMap<>();
        configuration.getAllPeers(RaftPeerRole.FOLLOWER).forEach(peer -> peers.put(peer.getId(), toPeer(peer)));
        configuration
                .getAllPeers(RaftPeerRole.LISTENER)
                .forEach(peer -> peers.put(peer.getId(), toPeer(peer, Role.OBSERVER)));
        Collection<RaftPeer> previous = configuration.getPreviousPeers();
        Set<PeerId> current = ids(configuration.getCurrentPeers());
        if (current.isEmpty()) { // waits for the leader to add it
            return new Known(configuration, Collections.unmodifiableMap(peers), Optional.empty());
        }
        VoterSets<PeerId> voters = new VoterSets<>(current, previous == null ? Set.of() : ids(previous));
        Map<PeerId, Peer> byId = peers.values().stream().collect(Collectors.toMap(Peer::id, peer -> peer));
        return new Known(configuration, Collections.unmodifiableMap(peers), Optional.of(new GroupVoters(voters, byId)));
    }

    /** False while a change of members is under way, or the group is closed. */
    public boolean isConfigurationCommitted() {
        return open().filter(division -> {
                    RaftConfiguration latest = division.getRaftConf();
                    return latest.getPreviousPeers().isEmpty()
                            && latest.getLogEntryIndex()
                                    <= division.getRaftLog().getLastCommittedIndex();
                })
                .isPresent();
    }

    @Override
    public GroupVoters members() {
        return known(division())
                .members()
                .orElseThrow(() -> new IllegalStateException("nobody has told " + self() + " the members of " + group));
    }

    private static Set<PeerId> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> PeerId.parse(peer.getId().toString())).collect(Collectors.toSet());
    }

    public static boolean isWitness(RaftPeer peer) {
        return WITNESS.equals(peer.getDataStreamAddress());
    }

    /** Of one that votes. */
    public static Peer toPeer(RaftPeer peer) {
        return toPeer(peer, isWitness(peer) ? Role.WITNESS : Role.VOTER);
    }

    private static Peer toPeer(RaftPeer peer, Role role) {
        return new Peer(PeerId.parse(peer.getId().toString()), peer.getAddress(), role);
    }

    public static RaftPeer toRaftPeer(Peer peer) {
        return RaftPeer.newBuilder()
                .setId(peer.id().toString())
                .setAddress(peer.address())
                .setDataStreamAddress(peer.role().holdsData() ? "" : WITNESS)
                .setStartupRole(peer.role().votes() ? RaftPeerRole.FOLLOWER : RaftPeerRole.LISTENER)
                .build();
    }

    /** This takes the read lock of Ratis' log. */
    public LogProgress progress(long receivedBytes) {
        try {
            return open().map(RaftServer.Division::getRaftLog)
                    .map(log -> new LogProgress(
                            log.getStartIndex(),
                            log.getNextIndex() - 1,
                            log.getFlushIndex(),
                            log.getLastCommittedIndex(),
                            receivedBytes))
                    .orElse(LogProgress.NONE);
        } catch (IllegalStateException closing) {
            return LogProgress.NONE;
        }
    }

    /** Returns only the durable and the committed index, which need no lock of the log. */
    public LogProgress glance() {
        return open().map(RaftServer.Division::getRaftLog)
                .map(log -> new LogProgress(0, -1, log.getFlushIndex(), log.getLastCommittedIndex(), 0))
                .orElse(LogProgress.NONE);
    }

    /** Returns the size of the log's files. */
    public long logBytes() {
        return open()
                .map(division -> division.getRaftStorage()
                        .getStorageDir()
                        .getCurrentDir()
                        .listFiles())
                .stream()
                .flatMap(Stream::of)
                .mapToLong(File::length)
                .sum();
    }
}
