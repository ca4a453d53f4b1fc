package io.quorate.statemachine.raft.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.resource.Slowdown;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Test;

class VoteRequestsTest {
    private final List<CallOptions> opened = new ArrayList<>();
    private final List<Object> sent = new ArrayList<>();

    private final Channel channel = new Channel() {
        @Override
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            opened.add(options);
            return new ClientCall<>() {
                @Override
                public void start(Listener<A> listener, Metadata headers) {}

                @Override
                public void request(int messages) {}

                @Override
                public void cancel(String message, Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {
                    sent.add(message);
                }
            };
        }

        @Override
        public String authority() {
            return "voter";
        }
    };

    private void ask(VoteRequests votes) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.HOURS);
        votes.interceptCall(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), options, channel)
                .sendMessage(RequestVoteRequestProto.getDefaultInstance());
    }

    @Test
    void aSlowNodeWaitsLongerForAVote() {
        ask(new VoteRequests(() -> Slowdown.of(10), request -> true));

        assertThat(sent).hasSize(1);
        assertThat(opened.get(0).getDeadline().timeRemaining(TimeUnit.HOURS)).isBetween(9L, 10L);
    }

    @Test
    void aReplicaThatMustNotLeadAsksForNoVote() {
        assertThatThrownBy(() -> ask(new VoteRequests(() -> Slowdown.NONE, request -> false)))
                .isInstanceOf(StatusRuntimeException.class);

        assertThat(sent).isEmpty();
    }
}
