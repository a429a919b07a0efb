package org.skep.shell.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Signature;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.apache.sshd.certificate.OpenSshCertificateBuilder;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKey;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.SshException;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.apache.sshd.common.config.keys.OpenSshCertificateImpl;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.config.keys.u2f.SkED25519PublicKey;
import org.apache.sshd.common.util.buffer.Buffer;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.access.users.Login;
import org.skep.access.users.NodeUsers;
import org.skep.access.users.UserKey;
import org.skep.api.command.Role;
import org.skep.protocol.AccessFiles;
import org.skep.protocol.access.NodeAccess;

class SshKeyTypesTest extends SshServerSetup {

    private KeyPair key;
    private KeyPair authority;

    @BeforeEach
    void addUser() throws GeneralSecurityException {
        key = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        authority = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        users.add("anna", Role.VIEWER);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "restrict,no-X11-forwarding | true",
                "from=\"10.0.0.1,127.0.0.0/8\" | true",
                "from=\"::1,127.?.*\" | true",
                "from=\"127.0.0.2\" | false",
                "from=\"*,!127.0.0.1\" | false",
                "from=\"!10.0.0.1\" | false",
                "cert-authority | false"
            })
    void appliesOptions(String options, boolean accepted) throws Exception {
        UserKey added = register(options, key.getPublic());

        assertThat(logsIn(key.getPublic())).isEqualTo(accepted);
        assertThat(UserKey.of(added.stored())).isEqualTo(added);
        assertThat(added.stored().getFingerprint())
                .as("the text that version 0.4 compares")
                .isNotEqualTo(added.fingerprint());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cert-authority | anna | true",
                "cert-authority | ben | false",
                "cert-authority | | false",
                "cert-authority,principals=\"dev,ops\" | ops | true",
                "cert-authority,principals=\"ops\" | anna | false",
                "cert-authority,from=\"10.0.0.1\" | anna | false",
                "restrict | anna | false"
            })
    void certificateNeedsAnAuthorityAndAPrincipal(String options, String principal, boolean accepted) throws Exception {
        register(options, authority.getPublic());

        assertThat(logsIn(certificate()
                        .principals(Stream.ofNullable(principal).toList())
                        .sign(authority)))
                .isEqualTo(accepted);
    }

    @ParameterizedTest
    @CsvSource({
        "source-address, 127.0.0.0/8, true",
        "source-address, 127.0.0.1, true",
        "source-address, 10.0.0.0/8, false",
        "force-command, whoami, false"
    })
    void appliesOrRefusesCriticalOptions(String name, String value, boolean accepted) throws Exception {
        register("cert-authority", authority.getPublic());

        assertThat(logsIn(certificate()
                        .criticalOptions(List.of(new OpenSshCertificate.CertificateOption(name, value)))
                        .sign(authority)))
                .isEqualTo(accepted);
    }

    @Test
    void refusesCertificateThatTheAuthorityHasNotSigned() throws Exception {
        register("cert-authority", authority.getPublic());
        OpenSshCertificateImpl altered = (OpenSshCertificateImpl) certificate().sign(key);
        altered.setCaPubKey(authority.getPublic());

        assertThat(logsIn(altered)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "'', 1, true",
        "'', 0, false",
        "no-touch-required, 0, true",
        "verify-required, 1, false",
        "verify-required, 5, true"
    })
    void fidoKeyMustReportTouchAndVerification(String options, byte flags, boolean accepted) throws Exception {
        PublicKey fido = new SkED25519PublicKey("ssh:", false, false, key.getPublic());
        register(options, fido);
        client.setUserAuthFactories(List.of(new UserAuthPublicKeyFactory() {
            @Override
            public UserAuthPublicKey createUserAuth(ClientSession session) {
                return new SoftwareToken(key, flags);
            }
        }));

        assertThat(logsIn(fido)).isEqualTo(accepted);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void revocationEndsTheSessionAndRefusesLogins(boolean bySerial) throws Exception {
        String fingerprint = register("cert-authority", authority.getPublic()).fingerprint();
        OpenSshCertificate revoked = certificate().serial(7).sign(authority);
        try (ClientSession session = login("anna", new KeyPair(revoked, key.getPrivate()))) {
            assertThat(exec(session, "whoami").status()).isZero();
            NodeAccess.Builder access = NodeAccess.newBuilder();
            access.getAccessBuilder()
                    .addRevokedKeys(bySerial ? fingerprint + " serial 7" : KeyUtils.getFingerPrint(key.getPublic()));
            Files.write(new AccessFiles(state).swarmFile(), access.build().toByteArray());

            assertThat(exec(session, "whoami").err()).contains("revoked");
        }
        assertThat(logsIn(revoked)).isFalse();
        assertThat(logsIn(certificate().serial(8).sign(authority))).isEqualTo(bySerial);
    }

    @Test
    void loginEndsWithItsCertificate() throws Exception {
        String fingerprint = register("cert-authority", authority.getPublic()).fingerprint();
        NodeUsers nodeUsers = new NodeUsers(users);
        Login login = nodeUsers.logins("anna", fingerprint).getFirst();

        for (long seconds : List.of(3600L, -1L)) {
            OpenSshCertificate offered = certificate()
                    .validBefore(Instant.now().plusSeconds(seconds))
                    .sign(authority);
            Login completed = new OfferedKey("anna", offered, InetAddress.getLoopbackAddress()).complete(login);
            assertThat(nodeUsers.role(completed).isPresent()).isEqualTo(seconds > 0);
        }
    }

    private OpenSshCertificateBuilder certificate() {
        return OpenSshCertificateBuilder.userCertificate()
                .publicKey(key.getPublic())
                .id("laptop")
                .principals(List.of("anna"));
    }

    private UserKey register(String options, PublicKey registered) {
        return users.addKey("anna", options + " " + PublicKeyEntry.toString(registered) + " the \"new\" key");
    }

    private boolean logsIn(PublicKey offered) throws Exception {
        try (ClientSession session = login("anna", new KeyPair(offered, key.getPrivate()))) {
            assertThat(exec(session, "whoami").out()).contains("anna");
            return true;
        } catch (SshException e) {
            assertThat(e).hasMessageContaining("No more authentication methods");
            return false;
        }
    }

    /** Signs as OpenSSH's PROTOCOL.u2f describes. */
    private static final class SoftwareToken extends UserAuthPublicKey {
        private final KeyPair pair;
        private final byte[] flagsAndCounter;

        SoftwareToken(KeyPair pair, byte flags) {
            this.pair = pair;
            flagsAndCounter = new byte[] {flags, 0, 0, 0, 1};
        }

        @Override
        protected byte[] appendSignature(
                ClientSession session,
                String service,
                String method,
                String user,
                String algorithm,
                PublicKey offered,
                PublicKey serverKey,
                Buffer packet)
                throws GeneralSecurityException {
            Buffer request = new ByteArrayBuffer();
            request.putBytes(session.getSessionId());
            request.putByte(SshConstants.SSH_MSG_USERAUTH_REQUEST);
            List.of(user, service, method).forEach(request::putString);
            request.putBoolean(true);
            request.putString(algorithm);
            request.putPublicKey(offered);
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            Signature signer = Signature.getInstance("Ed25519");
            signer.initSign(pair.getPrivate());
            signer.update(digest.digest("ssh:".getBytes(StandardCharsets.UTF_8)));
            signer.update(flagsAndCounter);
            signer.update(digest.digest(request.getCompactData()));
            Buffer signature = new ByteArrayBuffer();
            signature.putString(algorithm);
            signature.putBytes(signer.sign());
            signature.putRawBytes(flagsAndCounter);
            packet.putBytes(signature.getCompactData());
            return signature.getCompactData();
        }
    }
}
