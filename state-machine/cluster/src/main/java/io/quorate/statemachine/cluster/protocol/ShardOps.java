package io.quorate.statemachine.cluster.protocol;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.change;
import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.ship.ArchiveReading;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The operations that create, restore, route and remove shards. A request that names a {@code peer} is refused by any other. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class ShardOps {
    // These go to the leader of the metadata shard.
    public static final AdminOperation<ShardDescriptor, ShardRecord> SEED =
            change("cluster.seed", ShardDescriptor.class, ShardRecord.class);
    public static final AdminOperation<Find, Shards> LIST =
            read("shards.list", Find.class, Shards.class, Access.STATUS);
    public static final AdminOperation<Create, Created> CREATE = change("shards.create", Create.class, Created.class);
    public static final AdminOperation<Name, ShardRecord> REMOVE =
            change("shards.remove", Name.class, ShardRecord.class);
    public static final AdminOperation<Name, ShardRecord> TOUCH = change("shards.touch", Name.class, ShardRecord.class);
    public static final AdminOperation<Members, ShardRecord> NOTE_MEMBERS =
            change("shards.members", Members.class, ShardRecord.class);
    public static final AdminOperation<Vacate, Empty> VACATE = change("shards.vacate", Vacate.class, Empty.class);
    public static final AdminOperation<Choose, Empty> CHOOSE = change("shards.choose", Choose.class, Empty.class);
    public static final AdminOperation<Empty, Routes> ROUTES =
            read("routes.list", Empty.class, Routes.class, Access.STATUS);
    public static final AdminOperation<Reroute, Reroute> CHANGE_ROUTE =
            change("routes.change", Reroute.class, Reroute.class);

    // These go to a member.
    public static final AdminOperation<ShardDescriptor, Empty> CHECK_ENGINE =
            read("engine.check", ShardDescriptor.class, Empty.class, Access.OPERATOR);
    public static final AdminOperation<Open, Opened> OPEN = change("shard.open", Open.class, Opened.class);
    public static final AdminOperation<ShardDescriptor, Campaign> LEAD =
            change("shard.lead", ShardDescriptor.class, Campaign.class);
    public static final AdminOperation<Close, Closed> CLOSE = change("shard.close", Close.class, Closed.class);
    public static final AdminOperation<Preload, Empty> PRELOAD = change("preload.begin", Preload.class, Empty.class);
    public static final AdminOperation<Preload, Loaded> POLL_PRELOAD =
            read("preload.look", Preload.class, Loaded.class, Access.OPERATOR);
    public static final AdminOperation<Preload, Sealed> SEAL_PRELOAD =
            change("preload.seal", Preload.class, Sealed.class);

    public record Find(Optional<String> lookingFor) {
        public static final Find ALL = new Find(Optional.empty());
    }

    public record Shards(List<ShardRecord> shards) {}

    /** @param sizeBytes what each member is expected to load */
    public record Create(
            ShardId shard,
            String application,
            boolean standby,
            Optional<Integer> replicas,
            List<NodeId> nodes,
            @IfSet boolean preloaded,
            @JsonUnwrapped Consensus engine,
            @IfSet boolean dryRun,
            @IfSet boolean initial,
            Optional<Split> halfOf,
            @IfSet long sizeBytes) {

        @SuppressWarnings("checkstyle:ParameterNumber")
        public Create(
                ShardId shard,
                String application,
                boolean standby,
                Optional<Integer> replicas,
                List<NodeId> nodes,
                boolean preloaded,
                Consensus engine,
                boolean dryRun,
                boolean initial) {
            this(shard, application, standby, replicas, nodes, preloaded, engine, dryRun, initial, Optional.empty(), 0);
        }

        @SuppressWarnings("checkstyle:ParameterNumber")
        public Create(
                ShardId shard,
                String application,
                boolean standby,
                Optional<Integer> replicas,
                List<NodeId> nodes,
                boolean preloaded,
                Consensus engine,
                boolean dryRun) {
            this(shard, application, standby, replicas, nodes, preloaded, engine, dryRun, false);
        }

        /** Returns the request of a bootstrap, which is refused if a shard of this name was ever removed. */
        public static Create ofInitial(BootstrapPlan.InitialShard shard, int replicas) {
            return new Create(
                    shard.name(),
                    shard.application(),
                    false,
                    Optional.of(replicas),
                    List.of(),
                    false,
                    shard.engine(),
                    false,
                    true);
        }

        public static Create of(
                ShardId shard,
                String application,
                boolean standby,
                List<NodeId> nodes,
                int replicas,
                Consensus engine) {
            return new Create(shard, application, standby, Optional.of(replicas), nodes, false, engine, false);
        }

        public Create on(List<NodeId> chosen, boolean dry) {
            return new Create(
                    shard, application, standby, replicas, chosen, preloaded, engine, dry, initial, halfOf, sizeBytes);
        }

        public Create loading(long bytes) {
            return new Create(
                    shard, application, standby, replicas, nodes, preloaded, engine, dryRun, initial, halfOf, bytes);
        }

        /** Returns a request that fails with {@code CHANGED} once this split has ended or is being aborted. */
        public Create asHalfOf(HandOverPlan plan) {
            Optional<Split> split = Optional.of(new Split(plan.shard(), plan.id()));
            return new Create(
                    shard, application, standby, replicas, nodes, preloaded, engine, dryRun, initial, split, sizeBytes);
        }
    }

    /** @param plan the id of the shard's {@link HandOverPlan} */
    public record Split(ShardId shard, UUID plan) {
        public void checkRuns(Optional<HandOverPlan> stored) {
            if (stored.filter(it -> it.id().equals(plan) && !it.isDone()).isEmpty()) {
                throw new AdminException(
                        AdminError.CHANGED, "another command has finished or aborted the split of shard " + shard);
            }
        }
    }

    public record Created(
            @JsonUnwrapped ShardRecord record, @IfSet boolean planned) {}

    public record Name(String shard, Optional<UUID> group) {}

    public record Members(
            String shard, Generation generation, List<Peer> peers, Optional<DeclaredVoters.Removal> removal) {}

    /** @param voters how many the shard has before the voter leaves */
    public record Vacate(String shard, Generation generation, int voters, DeclaredVoters.Vacancy vacancy) {}

    public record Choose(@JsonUnwrapped ShardDescriptor descriptor, String firstState) {}

    public record Routes(long version, Map<String, Route> routes, Map<String, Route> last) {}

    public record Reroute(
            String name, boolean dryRun, Optional<Route> last, Optional<Route> after, List<ShardId> split) {}

    /** @param found true only while the shard is being bootstrapped */
    public record Open(
            @JsonUnwrapped ShardDescriptor descriptor,
            boolean found,
            Optional<PeerId> peer,
            Optional<String> firstState) {
        public static Open of(ShardDescriptor descriptor, boolean found) {
            return new Open(descriptor, found, Optional.empty(), Optional.empty());
        }
    }

    public record Opened(ShardId opened) {}

    public record Campaign(ShardId campaigns) {}

    /** @param absentAt a committed index at which the node was not a member */
    public record Close(@JsonUnwrapped ShardDescriptor descriptor, Optional<Long> absentAt) {}

    public record Closed(ShardId removed) {}

    public record Preload(
            @JsonUnwrapped ShardDescriptor descriptor,
            Optional<PeerId> peer,
            String attempt,
            String manifest,
            Lsn lsn,
            long millis,
            Optional<String> place) {}

    public record Loaded(ArchiveReading.Stage stage, Optional<Long> applied, Optional<Long> bytes) {}

    public record Sealed(String firstState) {}

    private ShardOps() {}
}
