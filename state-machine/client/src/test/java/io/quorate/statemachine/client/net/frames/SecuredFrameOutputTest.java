package io.quorate.statemachine.client.net.frames;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes frames under TLS to a socket of the JDK, which refuses a record that is missing, repeated or out of order. */
@Timeout(60)
class SecuredFrameOutputTest {

    private static final String PASSWORD = "password";

    private static SSLContext serverTls;

    private final EventLoopGroup loop = new NioEventLoopGroup(1);
    private final NioSocketChannel channel = new NioSocketChannel();
    private SSLSocket peer;
    private FrameOutput output;
    private int sent;
    private int received;

    @BeforeAll
    static void makeCertificate(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("peer.p12");
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        Process made = new ProcessBuilder(
                        keytool,
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=peer",
                        "-keystore",
                        store.toString(),
                        "-storepass",
                        PASSWORD)
                .start();
        assertThat(made.waitFor()).isZero();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        serverTls = SSLContext.getInstance("TLSv1.3");
        serverTls.init(keys.getKeyManagers(), null, null);
    }

    private void connect(SslProvider provider) throws Exception {
        try (ServerSocket port =
                serverTls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            channel.config().setOption(ChannelOption.SO_SNDBUF, 8 << 10);
            loop.register(channel).sync();
            channel.pipeline()
                    .addLast(SslContextBuilder.forClient()
                            .sslProvider(provider)
                            .trustManager(InsecureTrustManagerFactory.INSTANCE)
                            .build()
                            .newHandler(channel.alloc()));
            channel.connect(port.getLocalSocketAddress()).sync();
            peer = (SSLSocket) port.accept();
        }
        peer.setSoTimeout(20_000);
        output = new FrameOutput(channel, () -> {});
        send(10);
        receiveAll();
        awaitLoop();
    }

    /** Afterwards the loop has written what it can, and the next frame does not belong to a burst. */
    private void awaitLoop() throws Exception {
        loop.schedule(() -> {}, 1, TimeUnit.MILLISECONDS).get();
    }

    private static byte[] content(int number, int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) number);
        return ByteBuffer.wrap(bytes).putInt(number).array();
    }

    private void send(int length) {
        output.send(FrameSocket.MESSAGE, new ByteArrayInputStream(content(sent++, length)));
    }

    private void receiveAll() throws IOException {
        DataInputStream input = new DataInputStream(peer.getInputStream());
        while (received < sent) {
            assertThat(input.readByte()).isEqualTo(FrameSocket.MESSAGE);
            int length = input.readInt();
            assertThat(input.readNBytes(length)).isEqualTo(content(received++, length));
        }
    }

    /** Holds the event loop until the result is completed. */
    private CompletableFuture<Void> blockLoop() {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        loop.execute(() -> {
            blocked.complete(null);
            release.join();
        });
        blocked.join();
        return release;
    }

    @AfterEach
    void stop() throws Exception {
        loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
        peer.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, DirectTls.MAX_BYTES - FrameSocket.HEADER_BYTES})
    void aLoneFrameNeedsNoEventLoop(int length) throws Exception {
        connect(SslProvider.OPENSSL);
        channel.config().setOption(ChannelOption.SO_SNDBUF, 64 << 10);
        CompletableFuture<Void> release = blockLoop();
        try {
            send(length);
            receiveAll();
        } finally {
            release.complete(null);
        }

        assertThat(received).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(
            value = SslProvider.class,
            names = {"OPENSSL", "JDK"})
    void framesStayInOrderWhenTheSocketTakesOnlyPartOfARecord(SslProvider provider) throws Exception {
        connect(provider);
        for (int round = 0; round < 3; round++) {
            while (output.isReady()) {
                CompletableFuture<Void> release = blockLoop();
                send(15_000);
                send(100);
                release.complete(null);
                awaitLoop();
            }
            receiveAll();
            awaitLoop();
        }

        assertThat(output.isReady()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            value = SslProvider.class,
            names = {"OPENSSL", "JDK"})
    void framesOfAllSizesSurviveKeyUpdatesOfThePeer(SslProvider provider) throws Exception {
        connect(provider);
        for (int length = DirectTls.MAX_BYTES * 4; length >= 4; length /= 2) {
            peer.startHandshake();
            peer.getOutputStream().write(0);
            awaitLoop();
            send(Math.max(4, length - FrameSocket.HEADER_BYTES));
            send(length);
            receiveAll();
        }

        assertThat(channel.isOpen()).isTrue();
    }
}
