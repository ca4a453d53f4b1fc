package io.quorate.wal.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import org.junit.jupiter.api.Test;

class DiskErrorsTest {
    @Test
    void aFailedReadIsNotPermanentDamage() {
        IOException read = new IOException("the log cannot be used", new IOException("Input/output error"));
        assertThat(DiskErrors.isDamage(read)).isTrue();
        assertThat(DiskErrors.isPermanentDamage(read)).isFalse();
        assertThat(DiskErrors.isPermanentDamage(DiskErrors.damage("a wrong checksum")))
                .isTrue();
    }

    @Test
    void aMissingPermissionIsNeverDamage() {
        IOException denied = new AccessDeniedException("log");
        assertThat(DiskErrors.isDamage(new CorruptFormatException("the log is refused", denied)))
                .isFalse();
    }
}
