package io.quorate.server.api;

import io.quorate.failover.FailoverAdmin;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.server.api.ApiViews.DecisionView;
import io.quorate.server.api.ApiViews.PlanView;
import io.quorate.server.api.ApiViews.PlannerView;
import io.quorate.server.api.ApiViews.PolicyView;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** The routes of automatic failover. */
final class PlannerApi {
    private static final long DEFAULT_HISTORY = 20;
    private static final long MAX_HISTORY = 500;

    record PolicyChange(
            Boolean enabled,
            Boolean paused,
            Long replaceAfterMillis,
            Integer maxFailed,
            Boolean balanceLeaders,
            List<String> preferredZones) {
        FailoverPolicy applyTo(FailoverPolicy policy) {
            return policy.withEnabled(Objects.requireNonNullElse(enabled, policy.enabled()))
                    .withPaused(Objects.requireNonNullElse(paused, policy.paused()))
                    .withReplaceAfter(
                            replaceAfterMillis == null ? policy.replaceAfter() : Duration.ofMillis(replaceAfterMillis))
                    .withMaxFailed(Objects.requireNonNullElse(maxFailed, policy.maxFailed()))
                    .withBalanceLeaders(Objects.requireNonNullElse(balanceLeaders, policy.balanceLeaders()))
                    .withPreferredZones(Objects.requireNonNullElse(preferredZones, policy.preferredZones()));
        }
    }

    private PlannerApi() {}

    static HttpReply status(ClusterGateway cluster, HttpCall call) {
        return ApiJson.ok(PlannerView.of(
                cluster.read(call, admin -> FailoverAdmin.of(admin).status())));
    }

    static HttpReply plan(ClusterGateway cluster, HttpCall call) {
        return ApiJson.ok(
                PlanView.of(cluster.read(call, admin -> FailoverAdmin.of(admin).plan())));
    }

    static HttpReply history(ClusterGateway cluster, HttpCall call) {
        int limit = call.number("limit", 1, MAX_HISTORY).orElse(DEFAULT_HISTORY).intValue();
        List<FailoverDecision> decisions =
                cluster.read(call, admin -> FailoverAdmin.of(admin).history(limit));
        return ApiJson.ok(
                Map.of("decisions", decisions.stream().map(DecisionView::of).toList()));
    }

    static HttpReply changePolicy(ClusterGateway cluster, HttpCall call) {
        PolicyChange request = ApiJson.read(call, PolicyChange.class);
        HttpProblem.validated(() -> request.applyTo(FailoverPolicy.DEFAULT));
        return change(cluster, call, failover -> failover.update(request::applyTo));
    }

    static HttpReply maintenance(ClusterGateway cluster, HttpCall call, boolean on) {
        return change(cluster, call, failover -> failover.setMaintenance(ApiInput.node(call), on));
    }

    static HttpReply spare(ClusterGateway cluster, HttpCall call, boolean on) {
        return change(cluster, call, failover -> failover.setSpare(ApiInput.node(call), on));
    }

    private static HttpReply change(
            ClusterGateway cluster, HttpCall call, Function<FailoverAdmin, FailoverPolicy> change) {
        return ApiJson.ok(PolicyView.of(cluster.change(call, admin -> change.apply(FailoverAdmin.of(admin)))));
    }
}
