package io.quorate.statemachine.raft.compat;

import io.quorate.statemachine.shard.transport.PeerEvents;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.apache.ratis.grpc.metrics.GrpcServerMetrics;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.AutoCloseableReadWriteLock;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.function.CheckedRunnable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the routine failures of one follower's heartbeats in place of Ratis, which logs a warning for each: a lost connection, a
 * missing reply, a refusal, and the end of the sender. The effects are those of {@code GrpcLogAppender}. The node reports a peer that is
 * down once, for all shards. Any other failure still reaches Ratis. Thread-safe.
 */
public final class QuietSender {
    private static final Logger log = LoggerFactory.getLogger(QuietSender.class);

    private static final String SENDER = "grpc.server.GrpcLogAppender";
    private static final PrivateMember LOCK = PrivateMember.field("AutoCloseableReadWriteLock", SENDER, "lock");
    private static final PrivateMember CALLS =
            PrivateMember.field("StreamObservers", SENDER, "appendLogRequestObserver");
    private static final PrivateMember STOP = PrivateMember.method("void", SENDER + "$StreamObservers", "stop");
    private static final PrivateMember PENDING = PrivateMember.field("RequestMap", SENDER, "pendingRequests");
    private static final PrivateMember HEARTBEATS = PrivateMember.field("Map", SENDER + "$RequestMap", "heartbeats");
    private static final PrivateMember METRICS = PrivateMember.field("GrpcServerMetrics", SENDER, "grpcServerMetrics");
    private static final PrivateMember BACKOFF = PrivateMember.field("RetryPolicy", SENDER, "errorRetryWaitPolicy");

    static final List<Requirement> REQUIRED = List.of(LOCK, CALLS, STOP, PENDING, HEARTBEATS, METRICS, BACKOFF);

    private static final Context.Key<QuietSender> CURRENT = Context.key("sender");

    /** Ratis' record of a heartbeat. It is kept here until the reply comes, so that Ratis' timer does not find it. */
    private record Sent(Object request, long nanos) {}

    private final GrpcLogAppender sender;
    private final FollowerInfo follower;
    private final LongUnaryOperator nextAfterRefusal;
    private final AutoCloseableReadWriteLock lock;
    private final GrpcServerMetrics metrics;
    private final long timeoutNanos;
    private final Map<Long, Object> pendingInRatis;
    private final Map<Long, Sent> unanswered = new ConcurrentHashMap<>();

    /**
     * Call this before the sender starts.
     *
     * @param nextAfterRefusal returns where to continue, given the index that the follower asks for
     */
    @SuppressWarnings("unchecked") // The type of the requests is not public.
    public QuietSender(GrpcLogAppender sender, LongUnaryOperator nextAfterRefusal) {
        this.sender = sender;
        this.follower = sender.getFollower();
        this.nextAfterRefusal = nextAfterRefusal;
        this.lock = (AutoCloseableReadWriteLock) LOCK.get(sender);
        this.metrics = (GrpcServerMetrics) METRICS.get(sender);
        this.pendingInRatis = (Map<Long, Object>) HEARTBEATS.get(PENDING.get(sender));
        this.timeoutNanos = RaftServerConfigKeys.Rpc.requestTimeout(
                        sender.getServer().getRaftServer().getProperties())
                .toLong(TimeUnit.NANOSECONDS);
        BACKOFF.set(sender, sleepingItself((RetryPolicy) BACKOFF.get(sender)));
    }

    /** Ratis stops a sender by interrupting it, and warns if that ends a sleep of its own. */
    private static RetryPolicy sleepingItself(RetryPolicy backoff) {
        return event -> {
            try {
                backoff.handleAttemptFailure(event).getSleepTime().sleep();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return RetryPolicy.RETRY_WITHOUT_SLEEP_ACTION;
        };
    }

    /** Returns a {@link StickySignal} for a sender, whose wait an interrupt ends without an exception. */
    public static AwaitForSignal signal(Object name) {
        StickySignal sticky = new StickySignal(name, Duration.ZERO);
        return new AwaitForSignal(name) {
            @Override
            public void await() throws InterruptedException {
                sticky.await();
            }

            @Override
            public boolean await(long time, TimeUnit unit) {
                try {
                    return sticky.await(time, unit);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return false;
                }
            }

            @Override
            public void signal() {
                sticky.signal();
            }
        };
    }

    /** Runs the sender's loop. The calls that it opens report to this object. */
    public void run(CheckedRunnable<IOException> loop) throws IOException {
        Context own = Context.current().withValue(CURRENT, this);
        Context before = own.attach();
        try {
            loop.run();
        } catch (IOException | RuntimeException e) {
            if (sender.isRunning()) {
                throw e;
            }
            log.debug("{}: failed after it was stopped", follower.getName(), e);
        } finally {
            own.detach(before);
        }
    }

    /** Returns the interceptor for one of Ratis' channels. */
    static ClientInterceptor on(ManagedChannel channel) {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                QuietSender owner = CURRENT.get();
                ClientCall<Q, A> call = next.newCall(method, options);
                return owner != null && method.equals(RaftServerProtocolServiceGrpc.getAppendEntriesMethod())
                        ? owner.new Call<>(call, channel)
                        : call;
            }
        };
    }

    private void sent(long callId) {
        long now = System.nanoTime();
        unanswered.forEach((id, sent) -> {
            if (now - sent.nanos() > timeoutNanos && unanswered.remove(id, sent)) {
                metrics.onRequestTimeout(follower.getId().toString(), true);
                follower.getErrorState().updateErrorCount(true);
                log.debug("{}: no reply in time to heartbeat {}", follower.getName(), id);
            }
        });
        Object request = pendingInRatis.remove(callId);
        if (request != null) {
            unanswered.put(callId, new Sent(request, now));
        }
    }

    /** Returns false if the reply is left to Ratis. */
    private boolean takes(AppendEntriesReplyProto reply) {
        long callId = reply.getServerReply().getCallId();
        Sent sent = unanswered.remove(callId);
        if (!sender.isRunning()) {
            return true;
        }
        if (reply.getResult() == AppendResult.INCONSISTENCY || reply.getResult() == AppendResult.NOT_LEADER) {
            refused(reply);
            return true;
        }
        if (sent != null) {
            pendingInRatis.put(callId, sent.request());
        }
        return false;
    }

    private void refused(AppendEntriesReplyProto reply) {
        log.debug("{}: a heartbeat was refused: {}", follower.getName(), reply.getResult());
        follower.updateLastRpcResponseTime();
        follower.getErrorState().updateErrorCount(reply.getResult() == AppendResult.INCONSISTENCY);
        if (reply.getResult() == AppendResult.NOT_LEADER) {
            metrics.onRequestNotLeader(follower.getId().toString());
            if (sender.onFollowerTerm(reply.getTerm())) {
                return;
            }
        } else {
            metrics.onRequestInconsistency(follower.getId().toString());
            long next = nextAfterRefusal.applyAsLong(reply.getNextIndex());
            whileNothingIsSent(() -> follower.setNextIndex(next));
        }
        sender.getLeaderState().onAppendEntriesReply(sender, reply);
        sender.notifyLogAppender();
    }

    /** Makes the sender open new calls for its next heartbeat. */
    private void lost(Status status, ManagedChannel channel) {
        log.debug("{}: the stream of heartbeats ended: {}", follower.getName(), status);
        metrics.onRequestRetry();
        whileNothingIsSent(() -> {
            channel.resetConnectBackoff();
            Object calls = CALLS.get(sender);
            if (calls != null) {
                STOP.invoke(calls);
                CALLS.set(sender, null);
            }
            follower.getErrorState().updateErrorCount(true);
        });
    }

    /** Forgets the heartbeats in flight, and makes a change under Ratis' lock. */
    private void whileNothingIsSent(Runnable change) {
        AutoCloseableLock held = lock.writeLock(null, log::trace);
        try {
            pendingInRatis.clear();
            unanswered.clear();
            change.run();
        } finally {
            held.close();
        }
    }

    private final class Call<Q, A> extends SimpleForwardingClientCall<Q, A> {
        private final ManagedChannel channel;

        Call(ClientCall<Q, A> call, ManagedChannel channel) {
            super(call);
            this.channel = channel;
        }

        @Override
        public void sendMessage(Q message) {
            sent(((AppendEntriesRequestProto) message).getServerRequest().getCallId());
            super.sendMessage(message);
        }

        @Override
        public void start(Listener<A> ratis, Metadata headers) {
            Listener<A> first = new SimpleForwardingClientCallListener<>(ratis) {
                @Override
                public void onMessage(A reply) {
                    if (takes((AppendEntriesReplyProto) reply)) {
                        request(1); // Ratis' listener does so after each reply that it takes.
                    } else {
                        super.onMessage(reply);
                    }
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                    if (!sender.isRunning()) {
                        return;
                    }
                    if (PeerEvents.isConnectionLoss(status)) {
                        lost(status, channel);
                    } else {
                        super.onClose(status, trailers);
                    }
                }
            };
            super.start(first, headers);
        }
    }
}
