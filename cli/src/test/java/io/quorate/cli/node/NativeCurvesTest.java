package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Security;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.util.List;
import javax.crypto.KeyAgreement;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NativeCurvesTest {

    @BeforeEach
    @AfterEach
    void uninstall() {
        Security.removeProvider(NativeCurves.NAME);
    }

    private static KeyPair generate(KeyPairGenerator generator, String curve) throws Exception {
        generator.initialize(new ECGenParameterSpec(curve));
        return generator.generateKeyPair();
    }

    private static byte[] agree(KeyAgreement agreement, KeyPair own, KeyPair other) throws Exception {
        agreement.init(own.getPrivate());
        agreement.doPhase(other.getPublic(), true);
        return agreement.generateSecret("TlsPremasterSecret").getEncoded();
    }

    @ParameterizedTest
    @ValueSource(strings = {"secp256r1", "secp384r1", "secp521r1"})
    void theLibraryAgreesWithTheJdkOnEachCurveOfTls(String curve) throws Exception {
        NativeCurves.install();
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        KeyPair own = generate(generator, curve);
        KeyPair other = generate(KeyPairGenerator.getInstance("EC", "SunEC"), curve);
        KeyAgreement agreement = KeyAgreement.getInstance("ECDH");

        assertThat(agree(agreement, own, other))
                .isEqualTo(agree(KeyAgreement.getInstance("ECDH", "SunEC"), other, own));
        assertThat(List.of(
                        generator.getProvider().getName(),
                        agreement.getProvider().getName()))
                .containsOnly(NativeCurves.NAME);
    }

    @Test
    void theLibrarySignsAndTheJdkVerifies() throws Exception {
        KeyPair keys = generate(KeyPairGenerator.getInstance("EC"), "secp256r1");
        NativeCurves.install();
        Signature signer = Signature.getInstance("SHA256withECDSA");
        Signature verifier = Signature.getInstance("SHA256withECDSA");
        signer.initSign(keys.getPrivate());
        verifier.initVerify(keys.getPublic());

        assertThat(verifier.verify(signer.sign())).isTrue();
        assertThat(signer.getProvider().getName()).isEqualTo(NativeCurves.NAME);
        assertThat(verifier.getProvider().getName()).isEqualTo("SunEC");
    }

    @Test
    void theJdkStaysIfTheLibraryDoesNotLoad() throws Exception {
        NativeCurves.install(() -> {
            throw new UnsatisfiedLinkError("no library for this platform");
        });

        assertThat(KeyAgreement.getInstance("ECDH").getProvider().getName()).isEqualTo("SunEC");
    }

    @Test
    void aProviderThatTheOperatorPrefersStays() throws Exception {
        BouncyCastleProvider chosen = new BouncyCastleProvider();
        Security.insertProviderAt(chosen, 1);
        try {
            NativeCurves.install();

            assertThat(Security.getProvider(NativeCurves.NAME)).isNull();
        } finally {
            Security.removeProvider(chosen.getName());
        }
    }
}
