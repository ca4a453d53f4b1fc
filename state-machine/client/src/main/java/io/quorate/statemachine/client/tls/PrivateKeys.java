package io.quorate.statemachine.client.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.List;

/** Reads the private key of a certificate in PKCS#8 (RFC 5208), PKCS#1 (RFC 8017) or SEC1 (RFC 5915) form. */
final class PrivateKeys {
    private static final String PKCS8 = "PRIVATE KEY";
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final int LONG_LENGTH = 0x80;
    private static final byte[] VERSION_ZERO = {0x02, 0x01, 0x00};

    private PrivateKeys() {}

    /**
     * Returns the first key in the file.
     *
     * @param own the certificate's RSA or EC key
     * @throws TlsFileException if there is none, or it does not belong to the certificate
     */
    static PrivateKey read(PemFile file, PublicKey own) {
        PemFile.Block block = block(file);
        String algorithm = own.getAlgorithm();
        try {
            byte[] encoded = block.label().equals(PKCS8) ? block.decode() : toPkcs8(block.decode(), own);
            PrivateKey key = KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            if (belongTogether(key, own)) {
                return key;
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw TlsFileException.ofKey(
                    file.path(), "is not the certificate's " + algorithm + " key: " + e.getMessage(), e);
        }
        throw TlsFileException.ofKey(file.path(), "is not the key of the certificate", null);
    }

    private static PemFile.Block block(PemFile file) {
        List<PemFile.Block> blocks = file.blocks(PKCS8);
        if (blocks.isEmpty()) {
            throw TlsFileException.ofKey(file.path(), "holds no complete private key in PEM format", null);
        }
        PemFile.Block block = blocks.get(0);
        if (block.label().startsWith("ENCRYPTED") || block.body().contains("Proc-Type:")) {
            throw TlsFileException.ofKey(
                    file.path(), "is encrypted; to decrypt it: openssl pkey -in OLD -out NEW", null);
        }
        if (!List.of(PKCS8, "RSA " + PKCS8, "EC " + PKCS8).contains(block.label())) {
            throw TlsFileException.ofKey(
                    file.path(), "holds '" + block.label() + "', not a PKCS#8, PKCS#1 or SEC1 key", null);
        }
        return block;
    }

    /** The JDK reads only PKCS#8, which is a version, the public key's algorithm identifier, and the PKCS#1 or SEC1 key. */
    private static byte[] toPkcs8(byte[] key, PublicKey own) {
        byte[] publicKey = own.getEncoded();
        int lengthByte = Byte.toUnsignedInt(publicKey[1]);
        int start = 2 + (lengthByte < LONG_LENGTH ? 0 : lengthByte - LONG_LENGTH);
        // the identifier of RSA or of a named curve is shorter than 128 bytes, so its length takes one byte
        byte[] identifier = Arrays.copyOfRange(publicKey, start, start + 2 + publicKey[start + 1]);
        return der(SEQUENCE, VERSION_ZERO, identifier, der(OCTET_STRING, key));
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < LONG_LENGTH) {
            out.write(length);
        } else {
            int lengthBytes = (BigInteger.valueOf(length).bitLength() + Byte.SIZE - 1) / Byte.SIZE;
            out.write(LONG_LENGTH + lengthBytes);
            for (int i = lengthBytes - 1; i >= 0; i--) {
                out.write(length >>> (i * Byte.SIZE));
            }
        }
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    private static boolean belongTogether(PrivateKey key, PublicKey own) throws GeneralSecurityException {
        String algorithm = own.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
        byte[] message = {1, 2, 3};
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(key);
        signer.update(message);
        Signature verifier = Signature.getInstance(algorithm);
        verifier.initVerify(own);
        verifier.update(message);
        return verifier.verify(signer.sign());
    }
}
