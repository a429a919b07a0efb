package org.skep.ingress.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.skep.api.alert.Condition;
import org.skep.api.swarm.RestoreMode;
import org.skep.ingress.RouteController;
import org.skep.ingress.certificate.CertificateController;
import org.skep.ingress.certificate.CertificateInfo;
import org.skep.ingress.certificate.CertificateStatus;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.command.CertificateRenew;
import org.skep.ingress.dns.DnsChallenges;
import org.skep.ingress.monitor.IngressConditions;
import org.skep.ingress.route.IngressSettings;
import org.skep.ingress.route.Route;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;
import picocli.CommandLine;

@Tag("slow")
class AcmeControllerTest {

    private static final Duration ORDER_TIME = Duration.ofSeconds(10);

    private final TestSwarm swarm = new TestSwarm();
    private final StubCa ca = new StubCa(swarm);
    private boolean resolves = true;
    private boolean responds = true;

    private AcmeController controller;

    @BeforeEach
    void start() {
        swarm.set(IngressSettings.ACME_DIRECTORY, ca.url("directory"));
        swarm.start(new RouteController());
        swarm.start(new CertificateController());
        controller = new AcmeController(
                (host, port, thumbprint) -> {
                    if (!resolves) {
                        throw new UnknownHostException(host);
                    }
                    return responds;
                },
                new DnsChallenges());
        swarm.start(controller);
    }

    @AfterEach
    void close() {
        ca.close();
        swarm.close();
        assertThat(swarm.failures()).isEmpty();
    }

    private void deploy() {
        swarm.deploy(TestService.replicated("web", 1).option(Route.OPTION, StubCa.HOST + ":80"));
    }

    private void deployAndWait() {
        deploy();
        swarm.advance(ORDER_TIME);
    }

    private CertificateInfo info() {
        return CertificateInfo.all(swarm.view()).get(0);
    }

    private void renew() throws InterruptedException {
        CertificateRenew command = new CertificateRenew(swarm.swarm());
        new CommandLine(command).parseArgs(StubCa.HOST);
        command.run(null);
        swarm.advance(ORDER_TIME);
    }

    @Test
    void deactivationEndsTheThreadOfTheHttpClient() throws InterruptedException {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        deployAndWait();
        List<Thread> started = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread) && thread.getName().endsWith("-SelectorManager"))
                .toList();
        assertThat(started).hasSize(1);

        controller.deactivate();

        assertThat(started.getFirst().join(Duration.ofSeconds(10))).isTrue();
    }

    @Test
    void newLeaderContinuesTheOrder() {
        deploy();
        assertThat(info().status().order()).isPresent();

        swarm.changeLeader();
        swarm.advance(ORDER_TIME);

        assertThat(info().certificate()).isPresent();
        assertThat(ca.orders).hasSize(1);
    }

    @Test
    void keepsTheCertificateOfARemovedRoute() {
        deployAndWait();
        swarm.removeService("web");

        deployAndWait();

        assertThat(info().certificate()).isPresent();
        assertThat(ca.orders).hasSize(1);
    }

    @Test
    void renewsByLifetimeAndNamesTheReplacedCertificate() {
        deployAndWait();
        HostCertificate first = info().certificate().orElseThrow();

        swarm.advance(Duration.ofHours(10));
        assertThat(ca.orders).hasSize(1);
        swarm.advance(Duration.ofHours(2));

        assertThat(info().certificate().orElseThrow().notAfter()).isAfter(first.notAfter());
        assertThat(ca.orders).extracting(order -> order.has("replaces")).containsExactly(false, true);
    }

    @Test
    void renewsWhenTheCaSuggestsIt() throws InterruptedException {
        deployAndWait();
        ca.suggestedRenewal = Optional.of(swarm.now().plus(Duration.ofHours(2)));
        requestRenewalInfo();

        swarm.advance(Duration.ofMinutes(110));
        assertThat(ca.orders).hasSize(1);
        swarm.advance(Duration.ofMinutes(20));
        assertThat(ca.orders).hasSize(2);
    }

    /** Makes the next check of the renewal information due. */
    private void requestRenewalInfo() throws InterruptedException {
        CertificateStatus due = info().status().withRenewalInfo(Optional.empty(), swarm.now());
        swarm.swarm().update(tx -> tx.put(CertificateStatus.TYPE, StubCa.HOST, due));
        swarm.settle();
    }

    @Test
    void backOffSurvivesALeaderChangeAndRaisesACondition() {
        ca.validationFails = true;
        deployAndWait();
        assertThat(info().error()).isEqualTo("the CA rejected the order: connection refused");

        swarm.changeLeader();
        swarm.advance(ORDER_TIME);
        assertThat(ca.orders).hasSize(1);
        swarm.advance(Duration.ofHours(1));

        assertThat(ca.orders).hasSize(3);
        assertThat(new IngressConditions(swarm.swarm()).conditions())
                .extracting(Condition::type)
                .containsExactly("certificate-failed");
    }

    @Test
    void obeysRetryAfterEvenIfAUserRenews() {
        ca.rateLimited = true;
        deployAndWait();
        ca.rateLimited = false;

        assertThatThrownBy(this::renew).hasMessageContaining("the CA accepts no request until 2030-01-01T02:00");
        swarm.advance(Duration.ofMinutes(119));
        assertThat(ca.orders).hasSize(1);

        swarm.advance(Duration.ofMinutes(2));
        assertThat(info().certificate()).isPresent();
        assertThat(info().error()).isEmpty();
    }

    @Test
    void rateLimitDelaysTheOrdersOfOtherHostNames() {
        ca.rateLimited = true;
        swarm.deploy(TestService.replicated("web", 1).option(Route.OPTION, "a.example.com:80 b.example.com:80"));
        swarm.advance(ORDER_TIME);
        assertThat(ca.orders).hasSize(1);

        swarm.advance(Duration.ofMinutes(1));
        assertThat(ca.orders).hasSize(2);
    }

    @Test
    void keepsTheCertificateWhileTheCaIsDown() throws InterruptedException {
        deployAndWait();
        HostCertificate first = info().certificate().orElseThrow();

        ca.down = true;
        renew();
        assertThat(info().error()).isEqualTo("the CA responded with status 503: down for maintenance");
        assertThat(info().certificate()).contains(first);

        ca.down = false;
        swarm.advance(Duration.ofMinutes(2));
        assertThat(info().certificate().orElseThrow()).isNotEqualTo(first);
    }

    @Test
    void renewsAShortLivedCertificateBeforeItExpiresAfterAnOutage() {
        deployAndWait();
        HostCertificate first = info().certificate().orElseThrow();

        // The renewal is due after 11 hours, so the outage covers the first four attempts.
        ca.down = true;
        swarm.advance(Duration.ofHours(14));
        assertThat(info().status().failures()).isEqualTo(4);
        ca.down = false;
        swarm.advance(Duration.ofHours(8));

        assertThat(swarm.now()).isBefore(first.notAfter());
        assertThat(info().certificate().orElseThrow().notAfter()).isAfter(first.notAfter());
    }

    @Test
    void ordersOnlyWhenTheNameResolvesAndAfterTheProbe() {
        resolves = false;
        responds = false;
        deployAndWait();
        assertThat(info().error()).startsWith("shop.example.com does not resolve");

        resolves = true;
        swarm.advance(Duration.ofMinutes(1));
        assertThat(ca.orders).isEmpty();

        swarm.advance(Duration.ofMinutes(1));
        assertThat(info().certificate()).isPresent();
    }

    @Test
    void wildcardNamesTheMissingDnsProviderWithoutAnOrder() {
        swarm.deploy(TestService.replicated("web", 1).option(Route.OPTION, "*.example.com:80"));
        swarm.advance(ORDER_TIME);

        assertThat(info().error()).contains("requires a DNS provider", "dns-provider=NAME");
        assertThat(ca.orders).isEmpty();
    }

    @Test
    void rehearsalOrdersNoCertificate() {
        swarm.setRestoreMode(RestoreMode.REHEARSAL);
        deployAndWait();
        assertThatThrownBy(this::renew).hasMessageContaining("is a rehearsal");
        assertThat(ca.orders).isEmpty();

        swarm.setRestoreMode(RestoreMode.RESTORING);
        swarm.advance(ORDER_TIME);
        assertThat(info().certificate()).isPresent();
    }
}
