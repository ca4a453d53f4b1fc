package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.admin.RestoredMessages;
import io.quorate.tables.messages.Imbalance;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.messages.RouteAudit;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The shards that may exchange messages: those of one route, or of several routes that share a shard. Pure. */
record RouteGroup(List<String> routes, Set<ShardId> shards) {
    private static final int MAX_NAMED_IMBALANCES = 3;

    RouteGroup {
        routes = routes.stream().sorted().toList();
        shards = Set.copyOf(shards);
    }

    /** Returns the groups of two or more shards, unless they lack one. */
    static List<RouteGroup> of(Map<String, Route> routes, Collection<ShardDescriptor> present) {
        Map<Boolean, Set<ShardId>> byMessages = present.stream()
                .collect(Collectors.partitioningBy(
                        RouteGroup::mayHaveMessages, Collectors.mapping(ShardDescriptor::shard, Collectors.toSet())));
        List<RouteGroup> groups = new ArrayList<>();
        new TreeMap<>(routes).forEach((name, route) -> {
            List<String> names = new ArrayList<>(List.of(name));
            Set<ShardId> shards = new HashSet<>(route.shards());
            shards.removeAll(byMessages.get(false));
            for (RouteGroup other : List.copyOf(groups)) {
                if (!Collections.disjoint(other.shards, shards)) {
                    groups.remove(other);
                    names.addAll(other.routes);
                    shards.addAll(other.shards);
                }
            }
            groups.add(new RouteGroup(names, shards));
        });
        return groups.stream()
                .filter(group -> group.shards.size() > 1 && byMessages.get(true).containsAll(group.shards))
                .toList();
    }

    static boolean mayHaveMessages(ShardDescriptor shard) {
        return !shard.consensus().isMultiMaster() && RestoredMessages.mayHaveMessages(shard.application());
    }

    static boolean isCounted(Map<ShardId, MessageLedger> ledgers) {
        return ledgers.values().stream().allMatch(MessageLedger::counted);
    }

    /** Says why the states with these ledgers are not proven to add up. */
    static Optional<String> doubt(Map<ShardId, MessageLedger> ledgers) {
        if (!isCounted(ledgers)) {
            return Optional.of(
                    "shards below feature level " + VersionSupport.SERVICES + " do not count their messages");
        }
        return Optional.of(RouteAudit.of(ledgers).stream()
                        .limit(MAX_NAMED_IMBALANCES)
                        .map(Imbalance::describe)
                        .collect(Collectors.joining("; ")))
                .filter(text -> !text.isEmpty());
    }

    String unproven(String doubt) {
        return "the backup of " + this + " is unproven: " + doubt
                + ". After a restore, a message may be missing or be applied twice, so check what must agree across shards, such as a sum";
    }

    @Override
    public String toString() {
        if (routes.isEmpty()) {
            return "shard " + shards.iterator().next();
        }
        return (routes.size() == 1 ? "route " : "routes ") + String.join(", ", routes);
    }
}
