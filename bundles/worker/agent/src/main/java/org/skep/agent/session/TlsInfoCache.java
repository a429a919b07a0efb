package org.skep.agent.session;

import com.google.protobuf.ByteString;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.node.NodeCredentials;
import org.skep.protocol.NodeTLSInfo;

/**
 * Describes this node's trusted root certificates and the issuer of its certificate. Managers use this information to
 * track a root CA rotation.
 */
final class TlsInfoCache {

    private static final int PEM_LINE_LENGTH = 64;

    private Optional<Entry> last = Optional.empty();

    /** Cached, because the node is described often and signature verification is slow. */
    private record Entry(List<X509Certificate> chain, List<X509Certificate> roots, NodeTLSInfo info) {}

    /** @param credentials null if the node has no credentials */
    synchronized Optional<NodeTLSInfo> of(NodeCredentials credentials) {
        if (credentials == null || credentials.chain().isEmpty()) {
            return Optional.empty();
        }
        List<X509Certificate> chain = credentials.chain();
        List<X509Certificate> roots = credentials.roots();
        last = last.filter(entry -> entry.chain().equals(chain) && entry.roots().equals(roots))
                .or(() -> Optional.of(new Entry(chain, roots, info(chain, roots))));
        return last.map(Entry::info);
    }

    private static NodeTLSInfo info(List<X509Certificate> chain, List<X509Certificate> roots) {
        X509Certificate leaf = chain.get(0);
        NodeTLSInfo.Builder info = NodeTLSInfo.newBuilder()
                .setTrustRoot(ByteString.copyFromUtf8(pem(roots)))
                .setCertIssuerSubject(
                        ByteString.copyFrom(leaf.getIssuerX500Principal().getEncoded()));
        Stream.concat(chain.stream(), roots.stream())
                .filter(issuer -> isIssuedBy(leaf, issuer))
                .findFirst()
                .ifPresent(issuer -> info.setCertIssuerPublicKey(
                        ByteString.copyFrom(issuer.getPublicKey().getEncoded())));
        return info.build();
    }

    private static boolean isIssuedBy(X509Certificate leaf, X509Certificate issuer) {
        if (!leaf.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            leaf.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static String pem(List<X509Certificate> certificates) {
        StringBuilder pem = new StringBuilder();
        Base64.Encoder encoder = Base64.getMimeEncoder(PEM_LINE_LENGTH, new byte[] {'\n'});
        for (X509Certificate certificate : certificates) {
            try {
                pem.append("-----BEGIN CERTIFICATE-----\n")
                        .append(encoder.encodeToString(certificate.getEncoded()))
                        .append("\n-----END CERTIFICATE-----\n");
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException(e);
            }
        }
        return pem.toString();
    }
}
