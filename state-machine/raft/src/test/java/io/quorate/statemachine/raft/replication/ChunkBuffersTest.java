package io.quorate.statemachine.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class ChunkBuffersTest {
    private static final int UNANSWERED = 2;

    @Test
    void onlyAnsweredRequestsAreOverwritten() {
        List<InstallSnapshotRequestProto> read = Stream.of("aa", "bb", "cc", "dd", "e", "fff", "")
                .map(ChunkBuffersTest::request)
                .toList();
        List<InstallSnapshotRequestProto> sent = new ArrayList<>();

        new ChunkBuffers(read.iterator(), UNANSWERED, new ChunkBuffers.Pool()).forEachRemaining(next -> {
            int oldest = Math.max(0, sent.size() - UNANSWERED);
            sent.add(next);
            assertThat(sent.subList(oldest, sent.size())).isEqualTo(read.subList(oldest, sent.size()));
        });

        assertThat(sent).hasSameSizeAs(read);
        assertThat(sent.get(0)).as("a request whose buffer was reused").isEqualTo(request("dd"));
    }

    @Test
    void theNextTransferTakesOverTheBuffersOfAFinishedOneButNotOfARunningOne() {
        ChunkBuffers.Pool pool = new ChunkBuffers.Pool();
        ChunkBuffers first = new ChunkBuffers(List.of(request("aa")).iterator(), UNANSWERED, pool);
        InstallSnapshotRequestProto kept = first.next();

        new ChunkBuffers(List.of(request("bb")).iterator(), UNANSWERED, pool).next();
        assertThat(kept).isEqualTo(request("aa"));

        first.release();
        new ChunkBuffers(List.of(request("cc")).iterator(), UNANSWERED, pool).next();
        assertThat(kept).isEqualTo(request("cc"));
    }

    private static InstallSnapshotRequestProto request(String data) {
        InstallSnapshotRequestProto.Builder request = InstallSnapshotRequestProto.newBuilder();
        request.getSnapshotChunkBuilder().addFileChunksBuilder().setData(ByteString.copyFromUtf8(data));
        return request.build();
    }
}
