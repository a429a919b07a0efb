package org.skep.api.node;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.stream.Collectors;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * The identity in a node's certificate.
 *
 * @param manager whether it is a manager certificate
 * @param clusterId the ID of the swarm that issued the certificate
 */
public record NodeIdentity(String nodeId, boolean manager, String clusterId) {

    /** The organizational unit (OU) of manager certificates, which is also the TLS server name of managers. */
    public static final String MANAGER_UNIT = "swarm-manager";

    public static final String WORKER_UNIT = "swarm-worker";

    /** The common name of root CAs, which is also the TLS server name for certificate requests. */
    public static final String AUTHORITY = "swarm-ca";

    /** @throws CertificateException if the subject is not a valid node identity */
    public static NodeIdentity of(X509Certificate certificate) throws CertificateException {
        Map<String, String> subject;
        try {
            subject = new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .collect(Collectors.toMap(
                                    Rdn::getType, rdn -> String.valueOf(rdn.getValue()), (first, second) -> second));
        } catch (InvalidNameException e) {
            throw new CertificateException("no distinguished name: " + certificate.getSubjectX500Principal(), e);
        }
        String nodeId = subject.getOrDefault("CN", "");
        String unit = subject.getOrDefault("OU", "");
        String clusterId = subject.getOrDefault("O", "");
        boolean manager = unit.equals(MANAGER_UNIT);
        if (nodeId.isEmpty() || clusterId.isEmpty() || !(manager || unit.equals(WORKER_UNIT))) {
            throw new CertificateException("not the certificate of a node: " + certificate.getSubjectX500Principal());
        }
        return new NodeIdentity(nodeId, manager, clusterId);
    }

    /** Returns the organizational unit (OU) for this node's role. */
    public String unit() {
        return manager ? MANAGER_UNIT : WORKER_UNIT;
    }
}
