package org.skep.ingress.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.alert.Condition;
import org.skep.ingress.RouteController;
import org.skep.ingress.monitor.IngressConditions;
import org.skep.ingress.route.Route;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class CertificateTest {

    private static final String HOST = "shop.test";

    private final TestSwarm swarm = new TestSwarm();
    private final InternalAuthority otherCa = InternalAuthority.create(swarm.now());

    @BeforeEach
    void start() {
        swarm.start(new RouteController());
        swarm.start(new CertificateController());
    }

    @AfterEach
    void close() {
        swarm.close();
        assertThat(swarm.failures()).isEmpty();
    }

    private void deploy(String options) {
        swarm.deploy(TestService.replicated("web", 1).option(Route.OPTION, HOST + ":80" + options));
    }

    private CertificateInfo info() {
        return CertificateInfo.all(swarm.view()).get(0);
    }

    private HostCertificate certificate() {
        return info().certificate().orElseThrow();
    }

    private HostCertificate fromOtherCa(String name, Duration lifetime) throws GeneralSecurityException {
        KeyPair key = StoredKey.generate().toKeyPair();
        Instant now = swarm.now();
        X509Certificate leaf = otherCa.certify(name, key.getPublic(), now, now.plus(lifetime));
        return HostCertificate.of(HOST, HostCertificate.INTERNAL, List.of(leaf), key.getPrivate());
    }

    private static String pem(HostCertificate certificate) {
        return certificate.key().reveal() + "\n" + certificate.chain();
    }

    @Test
    void internalCaIssuesAndRenewsCertificates() throws Exception {
        deploy("");
        X509Certificate root = Pem.certificates(
                        InternalAuthority.of(swarm.view()).orElseThrow().certificate())
                .get(0);
        HostCertificate expiring = fromOtherCa(HOST, Duration.ofHours(9));
        swarm.swarm().update(tx -> tx.put(HostCertificate.TYPE, HOST, expiring));

        swarm.advance(Duration.ofHours(3));
        assertThat(certificate()).isEqualTo(expiring);
        swarm.advance(Duration.ofHours(3));

        X509Certificate renewed = Pem.certificates(certificate().chain()).get(0);
        assertThatCode(() -> renewed.verify(root.getPublicKey())).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsASecretWithAByteOrderMarkAndCrlf(String charset) throws GeneralSecurityException {
        deploy(",tls=secret:cert");
        HostCertificate own = fromOtherCa(HOST, Duration.ofDays(30));
        byte[] saved = ("\uFEFF" + pem(own).replace("\n", "\r\n")).getBytes(Charset.forName(charset));

        swarm.setSecret("cert", new String(saved, StandardCharsets.UTF_8));

        assertThat(certificate().chain()).isEqualTo(own.chain());
    }

    /** Returns a CA certificate with a SHA-1 signature, whose subject is also its issuer. */
    private String signedWithSha1(KeyPair subject, KeyPair signer) throws Exception {
        X500Name name = new X500Name("CN=Old root");
        Date from = Date.from(swarm.now());
        Date until = Date.from(swarm.now().plus(Duration.ofDays(365)));
        X509CertificateHolder holder = new JcaX509v3CertificateBuilder(
                        name, BigInteger.ONE, from, until, name, subject.getPublic())
                .build(new JcaContentSignerBuilder("SHA1withECDSA").build(signer.getPrivate()));
        return Pem.encode(List.of(new JcaX509CertificateConverter().getCertificate(holder)));
    }

    @Test
    void acceptsAWeakSignatureOnlyOnARoot() throws Exception {
        deploy(",tls=secret:cert");
        HostCertificate own = fromOtherCa(HOST, Duration.ofDays(30));
        KeyPair rootKey = StoredKey.generate().toKeyPair();
        String root = signedWithSha1(rootKey, rootKey);

        swarm.setSecret("cert", pem(own) + root);
        assertThat(info().error()).isEmpty();
        assertThat(certificate().chain()).isEqualTo(own.chain());

        swarm.setSecret("cert", pem(own) + root + otherCa.certificate());
        assertThat(info().error()).isEmpty();

        swarm.setSecret("cert", pem(own) + signedWithSha1(StoredKey.generate().toKeyPair(), rootKey) + root);
        assertThat(info().error()).contains("a certificate has a weak signature");
    }

    @Test
    void followsASecretAndKeepsTheLastUsableVersion() throws GeneralSecurityException {
        deploy(",tls=secret:cert");
        assertThat(info().error()).isEqualTo("cannot use secret cert: there is no such secret");

        HostCertificate wildcard = fromOtherCa("*.test", Duration.ofDays(30));
        swarm.setSecret("cert", pem(wildcard));
        assertThat(info().error()).isEmpty();
        assertThat(certificate().chain()).isEqualTo(wildcard.chain());

        HostCertificate other = otherCa.issue("other.test", swarm.now());
        Map<String, String> errors = Map.ofEntries(
                Map.entry("hunter2", "there is no certificate in PEM format"),
                Map.entry(wildcard.chain(), "there is no unencrypted private key in PEM format"),
                Map.entry(wildcard.chain() + other.key().reveal(), "does not belong to the first certificate"),
                Map.entry(pem(other), "the certificate is not valid for shop.test"),
                Map.entry(pem(fromOtherCa(HOST, Duration.ofMinutes(-1))), "the certificate expired at"));
        errors.forEach((text, error) -> {
            swarm.setSecret("cert", text);
            assertThat(info().error()).contains(error).doesNotContain("hunter2");
            assertThat(certificate().chain()).isEqualTo(wildcard.chain());
        });
    }

    @Test
    void reportsACertificateThatExpiresSoon() throws GeneralSecurityException {
        IngressConditions conditions = new IngressConditions(swarm.swarm());
        swarm.setSecret("cert", pem(fromOtherCa(HOST, Duration.ofHours(9))));
        deploy(",tls=secret:cert");
        assertThat(conditions.conditions()).isEmpty();

        swarm.advance(Duration.ofMinutes(500));

        assertThat(conditions.conditions()).extracting(Condition::type).containsExactly("certificate-expiring");
    }

    private HostCertificate temporary() {
        return swarm.view().get(HostCertificate.TEMPORARY, HOST).orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"acme", "secret:missing"})
    void siteHasATemporaryCertificateUntilItsOwnExists(String tls) throws Exception {
        deploy(",tls=" + tls);
        X509Certificate root = Pem.certificates(
                        CertificateController.authority(swarm.swarm()).certificate())
                .get(0);
        assertThatThrownBy(() -> Pem.certificates(temporary().chain()).get(0).verify(root.getPublicKey()))
                .isInstanceOf(SignatureException.class);
        assertThat(info().certificate()).isEmpty();

        swarm.advance(Duration.ofDays(91));
        assertThat(temporary().notAfter()).isAfter(swarm.now());

        HostCertificate own = fromOtherCa(HOST, Duration.ofDays(30));
        swarm.swarm().update(tx -> tx.put(HostCertificate.TYPE, HOST, own));
        swarm.settle();
        assertThat(swarm.view().resources(HostCertificate.TEMPORARY)).isEmpty();
    }

    @Test
    void temporaryCertificateGivesWayToAWildcardAndEndsWithItsRoute() throws Exception {
        deploy(",tls=acme");
        HostCertificate issued = temporary();
        HostCertificate wildcard = new HostCertificate(
                "id", "https://ca.test", issued.chain(), issued.key(), issued.notBefore(), issued.notAfter());
        swarm.swarm().update(tx -> tx.put(HostCertificate.TYPE, "*.test", wildcard));
        swarm.settle();
        assertThat(swarm.view().resources(HostCertificate.TEMPORARY)).isEmpty();

        swarm.advance(Duration.ofDays(91));
        assertThat(swarm.view().resources(HostCertificate.TEMPORARY)).hasSize(1);

        swarm.removeService("web");
        assertThat(swarm.view().resources(HostCertificate.TEMPORARY)).isEmpty();
    }

    @Test
    void deletesTheKeyOfARemovedRoute() {
        deploy("");
        assertThat(swarm.view().resources(HostCertificate.TYPE)).hasSize(1);

        swarm.removeService("web");

        assertThat(swarm.view().resources(HostCertificate.TYPE)).isEmpty();
        assertThat(swarm.view().resources(CertificateStatus.TYPE)).isEmpty();
    }
}
