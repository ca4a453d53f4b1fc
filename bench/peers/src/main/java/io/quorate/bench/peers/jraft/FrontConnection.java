package io.quorate.bench.peers.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one pipelined client connection. Its thread hands requests to the node, and the thread that applies a batch writes the
 * answers with one system call.
 *
 * <pre>
 * request:  operation (1 byte) | id (8) | length (4) | body
 * answer:   success (1 byte)   | id (8) | length (4) | result or error text
 *
 * P  put; the body is a key of 8 bytes and the value     L  succeeds on the leader only
 * G  linearizable get; an absent value is empty          T  transfers leadership to the node whose index is the body's byte
 * </pre>
 *
 * With the ledger, the body of P is a command, and that of G is a query.
 */
final class FrontConnection implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(FrontConnection.class);
    private static final byte[] EMPTY = {};
    private static final int BUFFER_BYTES = 128 << 10;
    private static final int MAX_BODY_BYTES = 1 << 20;

    private final Socket socket;
    private final DataOutputStream out;
    private final Node node;
    private final BatchMachine machine;
    private final List<PeerId> peers;

    /** A put that waits for its answer. SOFAJRaft runs it only if the put fails. */
    record PendingPut(FrontConnection connection, long id) implements Closure {
        @Override
        public void run(Status status) {
            connection.answer(id, status);
        }

        void acknowledge(boolean flush) {
            connection.write(id, true, EMPTY, flush);
        }
    }

    FrontConnection(Socket socket, Node node, BatchMachine machine, List<PeerId> peers) throws IOException {
        socket.setTcpNoDelay(true);
        this.socket = socket;
        this.out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
        this.node = node;
        this.machine = machine;
        this.peers = peers;
    }

    @Override
    public void run() {
        try (socket) {
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
            for (int operation = in.read(); operation >= 0; operation = in.read()) {
                long id = in.readLong();
                int length = in.readInt();
                if (length < 0 || length > MAX_BODY_BYTES) {
                    throw new IOException("request length " + length + " is not in 0.." + MAX_BODY_BYTES);
                }
                byte[] body = new byte[length];
                in.readFully(body);
                serve(operation, id, body);
            }
        } catch (IOException e) {
            log.warn("closed a client connection", e);
        }
    }

    private void serve(int operation, long id, byte[] body) throws IOException {
        switch (operation) {
            case 'P' -> node.apply(new Task(ByteBuffer.wrap(body), new PendingPut(this, id)));
            case 'G' -> get(id, body);
            case 'L' -> write(id, node.isLeader(), EMPTY, true);
            case 'T' -> answer(id, node.transferLeadershipTo(peers.get(body[0])));
            default -> throw new IOException("unknown operation " + operation);
        }
    }

    private void get(long id, byte[] key) {
        node.readIndex(EMPTY, new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                if (status.isOk()) {
                    write(id, true, machine.query(key).orElse(EMPTY), true);
                } else {
                    answer(id, status);
                }
            }
        });
    }

    private void answer(long id, Status status) {
        write(id, status.isOk(), status.toString().getBytes(StandardCharsets.UTF_8), true);
    }

    private synchronized void write(long id, boolean success, byte[] body, boolean flush) {
        try {
            out.writeBoolean(success);
            out.writeLong(id);
            out.writeInt(body.length);
            out.write(body);
            if (flush) {
                out.flush();
            }
        } catch (IOException e) {
            log.debug("the client left before its answer", e);
        }
    }
}
