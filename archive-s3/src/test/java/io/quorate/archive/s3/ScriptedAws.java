package io.quorate.archive.s3;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP server on loopback that gives a test control of each step, including the answer to {@code Expect: 100-continue}. */
final class ScriptedAws implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 16, InetAddress.getByName("127.0.0.1"));
    private final List<Exchange> exchanges = new CopyOnWriteArrayList<>();
    private final Script script;

    /** Handles one request. The connection stays open unless the script answers or hangs up. */
    interface Script {
        void handle(Exchange exchange) throws IOException;
    }

    /** A request whose headers have been read. */
    record Exchange(String line, Map<String, String> headers, InputStream in, Socket socket) {
        boolean is(String method) {
            return line.startsWith(method + " ");
        }

        String header(String name) {
            return headers.getOrDefault(name, "");
        }

        void proceed() throws IOException {
            if (headers.containsKey("Expect")) {
                write("HTTP/1.1 100 Continue\r\n\r\n");
            }
        }

        String body() throws IOException {
            proceed();
            int length = Integer.parseInt(headers.getOrDefault("Content-Length", "0"));
            return new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
        }

        void answer(int status, String body) throws IOException {
            write("HTTP/1.1 " + status + " Status\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n"
                    + body);
            socket.shutdownOutput();
        }

        void fail(int status, String code, String message) throws IOException {
            answer(status, "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>");
        }

        void write(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    ScriptedAws(Script script) throws IOException {
        this.script = script;
        Thread thread = new Thread(this::serve, "scripted-aws");
        thread.setDaemon(true);
        thread.start();
    }

    URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getLocalPort());
    }

    List<Exchange> exchanges() {
        return exchanges;
    }

    private void serve() {
        while (!server.isClosed()) {
            try {
                Socket socket = server.accept();
                if (server.isClosed()) { // A call of accept that was in progress can outlast the close.
                    socket.close();
                    return;
                }
                Exchange exchange = read(socket);
                exchanges.add(exchange);
                script.handle(exchange);
            } catch (IOException e) {
                // The client hung up, or the server was closed.
            }
        }
    }

    private static Exchange read(Socket socket) throws IOException {
        InputStream in = new BufferedInputStream(socket.getInputStream());
        String first = line(in);
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String header = line(in); !header.isEmpty(); header = line(in)) {
            String[] parts = header.split(":", 2);
            headers.put(parts[0], parts[1].strip());
        }
        return new Exchange(first, headers, in, socket);
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new EOFException();
            }
            line.append((char) c);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Exchange exchange : exchanges) {
            exchange.socket().close();
        }
    }
}
