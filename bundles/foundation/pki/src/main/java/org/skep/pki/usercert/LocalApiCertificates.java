package org.skep.pki.usercert;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.util.IPAddress;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.node.NodeConfig;
import org.skep.daemon.ApiCertificates;
import org.skep.pki.x509.CertificateAuthority;
import org.skep.pki.x509.KeyAlgorithms;
import org.skep.pki.x509.Pem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's CA for the Docker API. It is stored in {@code api/} in the state directory and created on first use. */
@Component
public final class LocalApiCertificates implements ApiCertificates {

    private static final Logger LOG = LoggerFactory.getLogger(LocalApiCertificates.class);
    private static final String COMMON_NAME = "skep-api";
    private static final Duration USER_VALIDITY = Duration.ofDays(365);

    /** Longer than any daemon's uptime: each start issues a new server certificate. */
    private static final Duration SERVER_VALIDITY = Duration.ofDays(10 * 365);

    private static final char[] NO_PASSWORD = {};

    private final Path caCertificateFile;
    private final Path caKeyFile;
    private final Path swarmChainFile;
    private final Clock clock;
    /** Incremented whenever the cross-signed chain changes. */
    private long revision;

    @Activate
    public LocalApiCertificates(@Reference NodeConfig config) {
        this(config.stateDir().resolve("api"), Clock.systemUTC());
    }

    LocalApiCertificates(Path directory, Clock clock) {
        caCertificateFile = directory.resolve("ca.pem");
        caKeyFile = directory.resolve("ca-key.pem");
        swarmChainFile = directory.resolve("swarm.pem");
        this.clock = clock;
    }

    /** Returns a TLS context with a new server certificate for these host names and IP addresses. */
    @Override
    public SSLContext server(Collection<String> names) {
        CertificateAuthority authority = authority();
        KeyPair pair = KeyAlgorithms.generate();
        List<GeneralName> subjectAltNames = names.stream()
                .map(name ->
                        new GeneralName(IPAddress.isValid(name) ? GeneralName.iPAddress : GeneralName.dNSName, name))
                .toList();
        try {
            X509Certificate serverCertificate = authority.issue(
                    pair.getPublic(),
                    COMMON_NAME,
                    subjectAltNames,
                    KeyPurposeId.id_kp_serverAuth,
                    SERVER_VALIDITY,
                    clock.instant());
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            // Send the cross-signed CA certificate too, so that clients that trust either this node's CA or the swarm's
            // user CA accept the server.
            List<X509Certificate> crossSignedChain = swarmChain(authority.certificate());
            Certificate[] chain = crossSignedChain.isEmpty()
                    ? new Certificate[] {serverCertificate}
                    : new Certificate[] {serverCertificate, crossSignedChain.get(0)};
            store.setKeyEntry(COMMON_NAME, pair.getPrivate(), NO_PASSWORD, chain);
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, NO_PASSWORD);
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry(COMMON_NAME, authority.certificate());
            if (!crossSignedChain.isEmpty()) {
                trusted.setCertificateEntry("swarm", crossSignedChain.get(1));
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public synchronized void trustSwarm(byte[] caCertificate, byte[] caKey) {
        try {
            CertificateAuthority swarmCa = CertificateAuthority.of(caCertificate, caKey);
            X509Certificate localCa = authority().certificate();
            List<X509Certificate> current = swarmChain(localCa);
            if (current.isEmpty() || !current.get(1).equals(swarmCa.certificate())) {
                DurableFile.write(
                        swarmChainFile,
                        Pem.of(List.of(swarmCa.crossSign(localCa, clock.instant()), swarmCa.certificate())));
                revision++;
            }
        } catch (GeneralSecurityException e) {
            throw SkepException.resource(
                    "API_KEYS_DAMAGED", "the CA of the swarm's users cannot be used: " + e.getMessage(), "", e);
        } catch (IOException e) {
            throw SkepException.resource(
                    "API_KEYS_UNREADABLE", "cannot write " + swarmChainFile + ": " + IoReasons.of(e), "", e);
        }
    }

    @Override
    public synchronized long revision() {
        return revision;
    }

    /**
     * Returns two certificates: this node's CA cross-signed by the swarm's user CA, and the swarm's user CA. Returns an
     * empty list if the node has no such chain.
     */
    private synchronized List<X509Certificate> swarmChain(X509Certificate localCa) {
        try {
            List<X509Certificate> chain =
                    Files.exists(swarmChainFile) ? Pem.certificates(Files.readAllBytes(swarmChainFile)) : List.of();
            return chain.size() == 2 && chain.get(0).getPublicKey().equals(localCa.getPublicKey()) ? chain : List.of();
        } catch (IOException | GeneralSecurityException e) {
            LOG.warn("{} is ignored until a manager sends the swarm's users again: {}", swarmChainFile, e.toString());
            return List.of();
        }
    }

    @Override
    public Issued issue(String user) {
        return issue(authority(), user, clock.instant());
    }

    public static Issued issue(CertificateAuthority authority, String user, Instant now) {
        KeyPair pair = KeyAlgorithms.generate();
        try {
            X509Certificate userCertificate = authority.issue(
                    pair.getPublic(), user, List.of(), KeyPurposeId.id_kp_clientAuth, USER_VALIDITY, now);
            return new Issued(
                    userCertificate,
                    Map.of(
                            "ca.pem", text(Pem.of(List.of(authority.certificate()))),
                            "cert.pem", text(Pem.of(List.of(userCertificate))),
                            "key.pem", text(Pem.of(pair.getPrivate()))));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String text(byte[] pem) {
        return new String(pem, StandardCharsets.US_ASCII);
    }

    private synchronized CertificateAuthority authority() {
        try {
            // The certificate is written after the key. If the certificate is missing, an existing key was never used
            // and can be replaced.
            return Files.exists(caCertificateFile)
                    ? CertificateAuthority.of(Files.readAllBytes(caCertificateFile), Files.readAllBytes(caKeyFile))
                    : create();
        } catch (IOException e) {
            throw SkepException.resource(
                    "API_KEYS_UNREADABLE",
                    "cannot read or create the API keys in " + caKeyFile.getParent() + ": " + IoReasons.of(e),
                    "",
                    e);
        } catch (GeneralSecurityException e) {
            throw SkepException.resource(
                    "API_KEYS_DAMAGED",
                    caKeyFile.getParent() + " does not contain a matching certificate and key: " + e.getMessage(),
                    "delete both files to generate a new CA; users will then need new certificates",
                    e);
        }
    }

    private CertificateAuthority create() throws IOException {
        Files.createDirectories(
                caKeyFile.getParent(),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        CertificateAuthority authority = CertificateAuthority.create(COMMON_NAME, clock.instant());
        DurableFile.write(caKeyFile, Pem.of(authority.key()));
        DurableFile.write(caCertificateFile, Pem.of(List.of(authority.certificate())));
        return authority;
    }
}
