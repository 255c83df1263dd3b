package io.stoker.dist.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.trust.Authority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GatewayCertificateTest {
    @TempDir private Path folder;

    @Test
    void aNewFileIsUsedAndADamagedOneIsNot() throws Exception {
        Path file = folder.resolve("gateway.pem");
        long first = write(file, 1_000_000);
        var certificate = new GatewayCertificate(file.toFile());
        assertThat(certificate.expiresAt()).isEqualTo(first);

        long second = write(file, 2_000_000);
        assertThat(certificate.expiresAt()).isEqualTo(second).isNotEqualTo(first);

        Files.writeString(file, "half a file");
        assertThat(certificate.expiresAt()).isEqualTo(second);
        assertThat(certificate.context().createSSLEngine()).isNotNull();
    }

    /// {@return when the self-signed certificate expires}
    private long write(Path file, long madeAtSeconds) throws Exception {
        Instant at = Instant.ofEpochSecond(madeAtSeconds);
        Authority own =
                Authority.open(folder.resolve("ca" + madeAtSeconds), InstantSource.fixed(at));
        Files.writeString(file, Authority.pem(own.certificate()) + own.keyText());
        Files.setLastModifiedTime(file, FileTime.from(at));
        return own.certificate().getNotAfter().getTime();
    }
}
