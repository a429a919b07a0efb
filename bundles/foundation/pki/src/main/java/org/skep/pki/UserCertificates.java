package org.skep.pki;

import com.google.protobuf.ByteString;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import org.skep.daemon.ApiCertificates;
import org.skep.pki.usercert.LocalApiCertificates;
import org.skep.pki.x509.CertificateAuthority;
import org.skep.pki.x509.Pem;
import org.skep.protocol.access.SwarmAccess;

/** Issues the client certificates of the swarm's users. */
public final class UserCertificates {

    private static final String USER_CA_COMMON_NAME = "skep-swarm-api";

    private UserCertificates() {}

    /**
     * Issues a client certificate for the user from the swarm's user CA. If {@code access} has no CA yet, creates the
     * CA and stores it in {@code access}.
     */
    public static ApiCertificates.Issued issue(SwarmAccess.Builder access, String user, Instant now) {
        try {
            if (access.getCaCert().isEmpty()) {
                CertificateAuthority created = CertificateAuthority.create(USER_CA_COMMON_NAME, now);
                access.setCaCert(ByteString.copyFrom(Pem.of(List.of(created.certificate()))))
                        .setCaKey(ByteString.copyFrom(Pem.of(created.key())));
            }
            return LocalApiCertificates.issue(
                    CertificateAuthority.of(
                            access.getCaCert().toByteArray(), access.getCaKey().toByteArray()),
                    user,
                    now);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
