package org.skep.ingress.command;

import java.time.Instant;
import java.util.Locale;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.ingress.certificate.CertificateInfo;
import org.skep.ingress.certificate.CertificateStatus;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.certificate.SharedCertificates;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.Site;
import org.skep.ingress.route.Tls;
import org.skep.ingress.text.Texts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code certificate renew}: makes the leader obtain a certificate now. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("certificate renew")
@Requires(Role.OPERATOR)
@Command(name = "renew", description = "Request a new certificate for a host name now")
public final class CertificateRenew implements ShellCommand {

    @Recorded
    @Parameters(paramLabel = "HOST", description = "Host name of a route")
    private String host;

    private final Swarm swarm;

    @Activate
    public CertificateRenew(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        String name = host.toLowerCase(Locale.ROOT);
        swarm.update(tx -> requestRenewal(tx, name, swarm.now()));
        return Outcome.text(name + ": renewal requested; \"certificate ls\" shows the result");
    }

    private static void requestRenewal(SwarmTransaction tx, String name, Instant now) {
        Site site = tx.get(Site.TYPE, name)
                .filter(found -> found.tls().enabled())
                .orElseThrow(() -> SkepException.user(
                        ErrorCodes.NOT_FOUND,
                        "no route with TLS has the host name " + Texts.quote(name),
                        "\"certificate ls\" lists the host names"));
        if (site.tls().mode() == Tls.Mode.SECRET) {
            throw SkepException.state(
                    "CERTIFICATE_FROM_SECRET",
                    "cannot renew the certificate of " + name + ": the certificate comes from a secret",
                    "store the new certificate with \"secret update "
                            + site.tls().secret() + "\"");
        }
        if (new SharedCertificates(Site.stored(tx), host -> tx.get(HostCertificate.TYPE, host)).isCovered(site)) {
            throw SkepException.state(
                    "CERTIFICATE_SHARED",
                    "cannot renew the certificate of " + name + ": the host name uses the certificate of a wildcard",
                    "use \"certificate renew '" + Route.wildcardOf(name) + "'\"");
        }
        if (site.tls().mode() == Tls.Mode.ACME && tx.restoreMode() == RestoreMode.REHEARSAL) {
            throw SkepException.state(
                    "RESTORE_MODE",
                    "cannot renew the certificate of " + name + ": the swarm is a rehearsal of a restore",
                    "renew the certificate in the original swarm");
        }
        CertificateStatus status = CertificateInfo.of(site, tx).status();
        if (status.blockedUntil().isAfter(now)) {
            throw SkepException.state(
                    "RATE_LIMITED",
                    "cannot renew the certificate of " + name + ": the CA accepts no request until "
                            + Texts.time(status.blockedUntil()),
                    "Skep tries again automatically");
        }
        tx.put(CertificateStatus.TYPE, name, status.withRenewalRequest(now));
    }
}
