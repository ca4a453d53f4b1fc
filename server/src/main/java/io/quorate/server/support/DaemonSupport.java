package io.quorate.server.support;

import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Serves what only a daemon knows: its settings and its log. */
public final class DaemonSupport implements NodeModule {
    private final List<String> settings;
    private final Optional<NodeLog> log;

    /**
     * @param settings lines without secrets
     * @param log empty if the user's own file has set logging up
     */
    public DaemonSupport(List<String> settings, Optional<NodeLog> log) {
        this.settings = List.copyOf(settings);
        this.log = log;
    }

    @Override
    public void start(ModuleContext node) {
        log.ifPresent(own -> own.nameShards(
                () -> node.shards().all().stream().map(ManagedShard::descriptor).toList()));
        node.serve(
                SupportOps.DAEMON,
                limit -> new SupportOps.DaemonReport(
                        Excerpt.head(settings, limit.bytes()),
                        log.map(kept -> Excerpt.tail(kept.recent().lines(names(node)), limit.bytes()))));
        node.serve(SupportOps.LOG_LEVEL, wanted -> {
            NodeLog own = log.orElseThrow(
                    () -> new AdminException(AdminError.REFUSED, "its own Logback file sets its levels"));
            wanted.level().ifPresent(own::setLevel);
            return new SupportOps.CurrentLevel(own.level());
        });
    }

    private static Set<String> names(ModuleContext node) {
        Set<String> names = new HashSet<>(node.shards().addresses().addresses());
        names.add(node.address());
        for (ManagedShard shard : node.shards().all()) {
            ShardDescriptor descriptor = shard.descriptor();
            names.addAll(
                    List.of(descriptor.shard().value(), descriptor.consensus().engine()));
            for (Peer peer : descriptor.peers()) {
                names.addAll(List.of(peer.id().toString(), peer.id().node().value(), peer.address()));
            }
        }
        return names;
    }

    @Override
    public void stop() {}
}
