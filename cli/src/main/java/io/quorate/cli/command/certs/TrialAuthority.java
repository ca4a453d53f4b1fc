package io.quorate.cli.command.certs;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** A certificate authority that issues P-256 keys. A new one lasts ten years, and no certificate outlasts its authority. */
final class TrialAuthority {
    private static final Duration YEAR = Duration.ofDays(365);
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    /** A certificate and its private key, in PEM form. */
    record Issued(String certificate, String key) {}

    private final SecureRandom random = new SecureRandom();
    private final JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
    private final KeyPair keys;
    private final X500Name name;
    private final AuthorityKeyIdentifier identifier;
    private final Instant now;
    private final Instant expiry;

    /** Creates an authority. Its name is unique, so that two can be trusted at once. */
    TrialAuthority(Instant now) throws GeneralSecurityException {
        this.keys = newKeys();
        this.name = commonName("quorate-trial-ca-" + HexFormat.of().toHexDigits(random.nextInt()));
        this.identifier = identifiers.createAuthorityKeyIdentifier(keys.getPublic());
        this.now = now;
        this.expiry = now.plus(YEAR.multipliedBy(10));
    }

    /** Opens an existing authority with an RSA or EC key. */
    TrialAuthority(X509Certificate own, PrivateKey key, Instant now) throws GeneralSecurityException {
        JcaX509CertificateHolder fields = new JcaX509CertificateHolder(own);
        SubjectKeyIdentifier declared = SubjectKeyIdentifier.fromExtensions(fields.getExtensions());
        this.keys = new KeyPair(own.getPublicKey(), key);
        this.name = fields.getSubject();
        this.identifier = declared == null
                ? identifiers.createAuthorityKeyIdentifier(own.getPublicKey())
                : new AuthorityKeyIdentifier(declared.getKeyIdentifier());
        this.now = now;
        this.expiry = own.getNotAfter().toInstant();
    }

    /** Returns when a certificate with this lifetime expires. */
    Instant expiryAfter(Duration lifetime) {
        return Collections.min(List.of(expiry, now.plus(lifetime))).truncatedTo(ChronoUnit.SECONDS);
    }

    boolean hasIssued(X509Certificate certificate) {
        try {
            certificate.verify(keys.getPublic());
            return true;
        } catch (GeneralSecurityException otherIssuer) {
            return false;
        }
    }

    /** Returns a certificate with the same key, subject and extensions, in PEM form. */
    String renew(X509Certificate old, Duration lifetime) throws IOException, GeneralSecurityException {
        JcaX509CertificateHolder fields = new JcaX509CertificateHolder(old);
        X509v3CertificateBuilder certificate = begin(fields.getSubject(), old.getPublicKey(), lifetime);
        if (fields.hasExtensions()) {
            for (ASN1ObjectIdentifier extension : fields.getExtensions().getExtensionOIDs()) {
                if (!certificate.hasExtension(extension)) {
                    certificate.addExtension(fields.getExtension(extension));
                }
            }
        }
        return sign(certificate);
    }

    Issued issueOwn() throws IOException, GeneralSecurityException {
        return sign(
                begin(name, keys.getPublic(), YEAR.multipliedBy(10))
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)),
                keys);
    }

    /** @param hosts the names and IP addresses of a node; none for a client, whose certificate cannot serve a port */
    Issued issue(String holder, List<String> hosts) throws IOException, GeneralSecurityException {
        return issue(holder, hosts, YEAR);
    }

    Issued issue(String holder, List<String> hosts, Duration lifetime) throws IOException, GeneralSecurityException {
        KeyPair own = newKeys();
        KeyPurposeId[] purposes = hosts.isEmpty()
                ? new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth}
                : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth};
        X509v3CertificateBuilder certificate = begin(commonName(holder), own.getPublic(), lifetime)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
        if (!hosts.isEmpty()) {
            GeneralName[] names = hosts.stream()
                    .map(host -> new GeneralName(
                            IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
                    .toArray(GeneralName[]::new);
            certificate.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
        }
        return sign(certificate, own);
    }

    private X509v3CertificateBuilder begin(X500Name subject, PublicKey own, Duration lifetime) throws IOException {
        BigInteger serial = new BigInteger(127, random).add(BigInteger.ONE);
        return new JcaX509v3CertificateBuilder(
                        name, serial, Date.from(now.minus(CLOCK_SKEW)), Date.from(expiryAfter(lifetime)), subject, own)
                .addExtension(Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(own))
                .addExtension(Extension.authorityKeyIdentifier, false, identifier);
    }

    private Issued sign(X509v3CertificateBuilder certificate, KeyPair own)
            throws IOException, GeneralSecurityException {
        return new Issued(sign(certificate), pem("PRIVATE KEY", own.getPrivate().getEncoded()));
    }

    private String sign(X509v3CertificateBuilder certificate) throws IOException, GeneralSecurityException {
        String algorithm = keys.getPublic().getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
        try {
            return pem(
                    "CERTIFICATE",
                    certificate
                            .build(new JcaContentSignerBuilder(algorithm).build(keys.getPrivate()))
                            .getEncoded());
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException("this JVM cannot sign with " + algorithm, e);
        }
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static X500Name commonName(String name) {
        return new X500NameBuilder().addRDN(BCStyle.CN, name).build();
    }

    private static String pem(String type, byte[] content) throws IOException {
        StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            writer.writeObject(new PemObject(type, content));
        }
        return text.toString();
    }
}
