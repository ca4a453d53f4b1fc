package io.quorate.statemachine.client.net.silence;

import io.quorate.statemachine.client.net.silence.RenewalRule.Stage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/** A channel that keeps its connection to a node which is only slow: {@link #enterIdle} follows {@link RenewalRule}. Thread-safe. */
public final class PatientChannel extends ManagedChannel {
    private final RenewalRule renewals = new RenewalRule();
    private final ManagedChannel channel;
    private volatile boolean hostAccepts;

    /** @param open builds a channel whose {@linkplain WatchedChannels watch} reports to the given observer */
    public PatientChannel(Function<ConnectionObserver, ManagedChannel> open) {
        this.channel = open.apply(new ConnectionObserver() {
            @Override
            public void progressed() {}

            @Override
            public void hostAccepts(boolean accepts) {
                hostAccepts = accepts;
            }
        });
    }

    /** Returns whether the node has answered on the present connection, and its host still accepts new ones. */
    public boolean isEstablished() {
        return stage() == Stage.ESTABLISHED;
    }

    /** Returns whether the host has accepted the present connection, and the node has not answered on it yet. */
    public boolean isInHandshake() {
        return stage() == Stage.HANDSHAKE;
    }

    private Stage stage() {
        ConnectivityState state = channel.getState(false);
        if (hostAccepts && state == ConnectivityState.READY) {
            return Stage.ESTABLISHED;
        }
        return hostAccepts && state == ConnectivityState.CONNECTING ? Stage.HANDSHAKE : Stage.UNCONNECTED;
    }

    /** Has the next call use a new connection, unless a recent new connection has not helped. */
    @Override
    public void enterIdle() {
        if (renewals.renews(stage(), System.nanoTime())) {
            channel.enterIdle();
        }
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return channel.newCall(method, options);
    }

    @Override
    public String authority() {
        return channel.authority();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        return channel.getState(requestConnection);
    }

    @Override
    public void notifyWhenStateChanged(ConnectivityState source, Runnable callback) {
        channel.notifyWhenStateChanged(source, callback);
    }

    @Override
    public void resetConnectBackoff() {
        channel.resetConnectBackoff();
    }

    @Override
    public ManagedChannel shutdown() {
        channel.shutdown();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        channel.shutdownNow();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return channel.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return channel.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return channel.awaitTermination(timeout, unit);
    }
}
