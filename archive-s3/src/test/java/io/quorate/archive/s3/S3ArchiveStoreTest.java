package io.quorate.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.blobstore.BlobStore;
import org.gaul.s3proxy.nio2blob.FilesystemNio2BlobStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Against a real server, with signatures, before a directory. */
class S3ArchiveStoreTest {
    private static final S3Access.Credentials USER = new S3Access.Credentials("user", "secret");

    @TempDir
    private Path directory;

    private S3Proxy server;
    private BlobStore files;

    @BeforeEach
    void start() throws Exception {
        files = new FilesystemNio2BlobStore(directory.toString());
        files.createContainer("bucket");
        server = S3Proxy.builder()
                .blobStore(files)
                .endpoint(URI.create("http://127.0.0.1:0"))
                .awsAuthentication(AuthenticationType.AWS_V4, USER.accessKey(), USER.secretKey())
                .build();
        server.start();
    }

    @AfterEach
    void stop() throws Exception {
        server.stop();
        files.close();
    }

    private ArchiveStore store(S3Access.Credentials who) {
        URI endpoint = URI.create("http://127.0.0.1:" + server.getPort());
        return new S3ArchiveStore(
                URI.create("s3://bucket/of/s1/"), new S3Access(Optional.of(endpoint), "us-east-1", Optional.of(who)));
    }

    @Test
    void anObjectIsTakenOnceAndReadAsItWasWritten() throws IOException {
        ArchiveStore store = store(USER);
        Bytes content = Bytes.wrap(new byte[300_000]);
        assertThat(store.list("")).isEmpty();
        assertThat(store.putIfAbsent("log/b", content)).isTrue();
        assertThat(store.putIfAbsent("log/b", Bytes.utf8("other"))).isFalse();
        assertThat(store.putIfAbsent("log/a", Bytes.EMPTY)).isTrue();
        assertThat(store.putIfAbsent("manifest/1", Bytes.utf8("m"))).isTrue();
        assertThat(store.get("log/b")).isEqualTo(content);
        assertThat(store.list("log/")).isEqualTo(List.of("log/a", "log/b"));
        store.delete("log/a");
        store.delete("log/a");
        assertThat(store.list("")).isEqualTo(List.of("log/b", "manifest/1"));
        assertThatThrownBy(() -> store.get("log/a")).isInstanceOf(NoSuchFileException.class);
        assertThat(Files.exists(directory.resolve("bucket/of/s1/log/b"))).isTrue();
    }

    @Test
    void whoeverIsRefusedIsToldWhereAndWhy() {
        ArchiveStore store = store(new S3Access.Credentials("user", "guessed"));
        assertThatThrownBy(() -> store.putIfAbsent("log/b", Bytes.EMPTY))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("log/b cannot be written in s3://bucket/of/s1");
        assertThatThrownBy(() -> new S3ArchiveStore(
                        URI.create("http://bucket"), new S3Access(Optional.empty(), "us-east-1", Optional.empty())))
                .hasMessageContaining("s3://bucket/prefix");
    }
}
