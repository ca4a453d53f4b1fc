package io.quorate.bench.comparison.peer;

import io.quorate.bench.system.KeyValueTarget;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A pipelined client of the SOFAJRaft server in the module bench/peers, whose {@code FrontConnection} describes the protocol. Requests
 * that answers trigger are sent together, and others at once.
 */
final class JraftEndpoint implements PeerEndpoint {
    private static final int BUFFER_BYTES = 128 << 10;

    private final int port;
    private Optional<Pipeline> pipeline = Optional.empty();

    JraftEndpoint(int port) {
        this.port = port;
    }

    @Override
    public CompletableFuture<Void> put(long key, byte[] value) {
        return call(
                        'P',
                        ByteBuffer.allocate(Long.BYTES + value.length)
                                .putLong(key)
                                .put(value)
                                .array())
                .thenAccept(empty -> {});
    }

    @Override
    public CompletableFuture<byte[]> get(long key) {
        return call('G', KeyValueTarget.encode(key));
    }

    @Override
    public CompletableFuture<?> confirmLeader() {
        return call('L', new byte[0]);
    }

    @Override
    public CompletableFuture<?> transferTo(int server) {
        return call('T', new byte[] {(byte) server});
    }

    synchronized CompletableFuture<byte[]> call(char operation, byte[] body) {
        try {
            if (pipeline.isEmpty() || pipeline.get().socket.isClosed()) {
                pipeline = Optional.of(new Pipeline(new Socket("127.0.0.1", port)));
                pipeline.get().reader.start();
            }
            return pipeline.get().send(operation, body);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public synchronized void close() {
        try {
            if (pipeline.isPresent()) {
                pipeline.get().socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** One socket and its unanswered requests, whose number the load generator bounds. */
    private static final class Pipeline {
        private final Socket socket;
        private final DataOutputStream out;
        private final Thread reader = DaemonThreads.named("jraft-client").newThread(this::read);
        private final Map<Long, CompletableFuture<byte[]>> pending = new ConcurrentHashMap<>();
        private long lastId;
        /** Whether the reader has buffered a request. Only the reader uses this. */
        private boolean buffered;

        Pipeline(Socket socket) throws IOException {
            socket.setTcpNoDelay(true);
            this.socket = socket;
            this.out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
        }

        CompletableFuture<byte[]> send(char operation, byte[] body) throws IOException {
            CompletableFuture<byte[]> answer = new CompletableFuture<>();
            pending.put(++lastId, answer);
            out.writeByte(operation);
            out.writeLong(lastId);
            out.writeInt(body.length);
            out.write(body);
            if (Thread.currentThread() == reader) {
                buffered = true;
            } else {
                out.flush();
            }
            return answer;
        }

        private void read() {
            try (socket) {
                DataInputStream in = new DataInputStream(new BufferedInputStream(flushingInput(), BUFFER_BYTES));
                while (true) {
                    boolean success = in.readBoolean();
                    long id = in.readLong();
                    byte[] body = new byte[in.readInt()];
                    in.readFully(body);
                    CompletableFuture<byte[]> answer = pending.remove(id);
                    if (answer == null) {
                        throw new IOException("an answer to the unknown request " + id);
                    } else if (success) {
                        answer.complete(body);
                    } else {
                        answer.completeExceptionally(new IOException(new String(body, StandardCharsets.UTF_8)));
                    }
                }
            } catch (IOException e) {
                pending.values().forEach(answer -> answer.completeExceptionally(e));
            }
        }

        /** Sends the buffered requests whenever the reader runs out of answers. */
        private InputStream flushingInput() throws IOException {
            return new FilterInputStream(socket.getInputStream()) {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                    if (buffered) {
                        buffered = false;
                        out.flush();
                    }
                    return in.read(bytes, offset, length);
                }
            };
        }
    }
}
