package io.quorate.statemachine.node.check;

import io.quorate.statemachine.client.tls.FileKeyManager;
import io.quorate.statemachine.client.tls.FileTrustManager;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import org.apache.ratis.thirdparty.com.google.common.net.InetAddresses;

/** Checks a node's certificate as the nodes and clients that it talks to will. No name is looked up. */
public final class NodeCertificate {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private final FileTrustManager trust;
    private final boolean mutual;
    private final List<X509Certificate> chain;
    private final X509Certificate own;

    public NodeCertificate(FileKeyManager keys, FileTrustManager trust, boolean mutual) {
        this.trust = trust;
        this.mutual = mutual;
        this.chain = keys.chain();
        this.own = chain.get(0);
    }

    /**
     * Returns the reasons for which every peer will refuse the certificate.
     *
     * @param host the name or IP address, without brackets, at which others reach the node
     */
    public List<String> problems(String host) {
        List<String> problems = new ArrayList<>();
        try {
            if (!allows(SERVER_AUTH)) {
                problems.add("the certificate's extended key usage lacks serverAuth, so no client accepts the node");
            }
            if (mutual && !allows(CLIENT_AUTH)) {
                problems.add("the certificate's extended key usage lacks clientAuth, which the node needs to connect"
                        + " to other nodes with mutual TLS");
            }
            if (own.getKeyUsage() != null && !own.getKeyUsage()[0]) {
                problems.add("the certificate's key usage lacks digitalSignature, which TLS 1.3 needs");
            }
            if (!covers(host)) {
                problems.add("the certificate is not for " + host + ", the advertised host: add it as a subject"
                        + " alternative name, or set 'advertise' to one that the certificate has");
            }
        } catch (CertificateParsingException | InvalidNameException e) {
            problems.add("the certificate is damaged: " + e.getMessage());
        }
        return problems;
    }

    /** Returns a warning if the node would not trust its own certificate. That can work, since other nodes may trust other authorities. */
    public Optional<String> distrust() {
        try {
            trust.checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN"); // as in TLS 1.3
            return Optional.empty();
        } catch (CertificateException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return Optional.of("nodes with the same 'tls.ca' will not trust this node's certificate, issued by '"
                    + own.getIssuerX500Principal() + "' (is an intermediate certificate missing?): "
                    + cause.getMessage());
        }
    }

    /** Returns whether clients accept the certificate for a name or an IP address. */
    public boolean isFor(String host) {
        try {
            return covers(host);
        } catch (CertificateParsingException | InvalidNameException damaged) {
            return false;
        }
    }

    private boolean allows(String usage) throws CertificateParsingException {
        List<String> usages = own.getExtendedKeyUsage();
        return usages == null || usages.contains(usage) || usages.contains(ANY_USAGE);
    }

    /** As the JDK does (RFC 2818, 3.1): the common name counts only for a host name, and only without any DNS name. */
    private boolean covers(String host) throws CertificateParsingException, InvalidNameException {
        String unscoped = host.replaceFirst("%.*", "");
        if (InetAddresses.isInetAddress(unscoped)) {
            InetAddress address = InetAddresses.forString(unscoped);
            return names(IP_ADDRESS).stream()
                    .filter(InetAddresses::isInetAddress)
                    .map(InetAddresses::forString)
                    .anyMatch(address::equals);
        }
        List<String> names = names(DNS_NAME);
        if (names.isEmpty()) {
            names = new LdapName(own.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(part -> part.getValue().toString())
                            .toList();
        }
        return names.stream().anyMatch(name -> matches(name, host));
    }

    private List<String> names(int type) throws CertificateParsingException {
        Collection<List<?>> all = Objects.requireNonNullElse(own.getSubjectAlternativeNames(), List.of());
        return all.stream()
                .filter(name -> name.get(0).equals(type))
                .map(name -> name.get(1).toString())
                .toList();
    }

    /** A wildcard stands for any text within one label. */
    private static boolean matches(String name, String host) {
        String pattern = "\\Q" + name.toLowerCase(Locale.ROOT).replace("*", "\\E[^.]*\\Q") + "\\E\\.?";
        return host.toLowerCase(Locale.ROOT).matches(pattern);
    }
}
