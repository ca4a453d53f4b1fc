package io.quorate.statemachine.access;

import io.quorate.topology.ShardId;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The sender of a request.
 *
 * @param name for messages and the audit log: a certificate's subject, {@code token NAME} or {@code user NAME}; never a secret
 * @param authenticated whether it showed a trusted certificate or a known token
 * @param role its role on the whole cluster, if it has one
 * @param shards its further roles on single shards
 * @param routes its permissions, by the name of a route or a shard. A caller that has any has no role
 * @param user the end user that it is, if any
 * @param address the IP address of its connection, if that is known
 */
public record Caller(
        String name,
        boolean authenticated,
        Optional<AccessRole> role,
        ShardRoles shards,
        Map<ShardId, RoutePermissions> routes,
        Optional<User> user,
        Optional<String> address) {
    public Caller {
        routes = Map.copyOf(routes);
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(role, "role");
        Objects.requireNonNull(shards, "shards");
        Objects.requireNonNull(address, "address");
    }

    /** Creates a caller without permissions. */
    public Caller(
            String name,
            boolean authenticated,
            Optional<AccessRole> role,
            ShardRoles shards,
            Optional<String> address) {
        this(name, authenticated, role, shards, Map.of(), Optional.empty(), address);
    }

    /** Creates a caller without an address or roles on single shards. */
    public Caller(String name, boolean authenticated, Optional<AccessRole> role) {
        this(name, authenticated, role, ShardRoles.NONE, Optional.empty());
    }

    public static Caller ofUser(User user, Optional<AccessRole> role, Map<ShardId, RoutePermissions> routes) {
        return new Caller(
                "user " + user.name(), true, role, ShardRoles.NONE, routes, Optional.of(user), Optional.empty());
    }

    /** @throws IllegalArgumentException if no token can have the name */
    public static Caller ofToken(String name, AccessRole role) {
        return new Caller(CallerNames.TOKEN + AccessPolicy.checkedTokenName(name), true, Optional.of(role));
    }

    /** Returns this caller with the address that the audit log shows. */
    public Caller from(String remoteAddress) {
        return new Caller(name, authenticated, role, shards, routes, user, Optional.of(remoteAddress));
    }

    /** Returns whether the caller has permissions in place of a role. */
    public boolean isLimited() {
        return !routes.isEmpty();
    }

    /** Returns whether the caller's permissions under the name of a route or a shard include one. Its roles do not count. */
    public boolean may(Permission needed, ShardId route) {
        return routes.containsKey(route) && routes.get(route).includes(needed);
    }

    /** Returns whether the caller has this role or a higher one on the whole cluster. */
    public boolean has(AccessRole needed) {
        return role.isPresent() && role.get().includes(needed);
    }

    /** Returns whether the caller has this role or a higher one on a shard, or on the whole cluster. */
    public boolean has(AccessRole needed, ShardId shard) {
        return has(needed)
                || shards.on(shard).filter(own -> own.includes(needed)).isPresent();
    }

    /** Returns whether the caller has any role, on the whole cluster or on a shard. It may then look for the leaders of shards. */
    public boolean hasAnyRole() {
        return role.isPresent() || !shards.equals(ShardRoles.NONE);
    }

    /** Returns whether the caller has this role or a higher one anywhere. This admits a request whose shard is not known yet. */
    public boolean hasOnAnyShard(AccessRole needed) {
        return has(needed) || shards.byPattern().values().stream().anyMatch(own -> own.includes(needed));
    }
}
