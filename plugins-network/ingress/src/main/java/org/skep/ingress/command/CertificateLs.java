package org.skep.ingress.command;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.swarm.Swarm;
import org.skep.ingress.certificate.CertificateInfo;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.route.Tls;
import org.skep.ingress.text.Texts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code certificate ls}: lists the certificates of the routes' host names. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"certificate ls", "certificate list"})
@Requires(Role.VIEWER)
@Command(name = "ls", description = "List the certificates of HTTP routes")
public final class CertificateLs implements ShellCommand {

    private static final List<Column<Row>> COLUMNS = List.of(
            Column.of("HOST", "Host", Row::host),
            Column.of("TLS", "TLS", Row::tls),
            Column.of("STATE", "State", Row::state),
            Column.of("EXPIRES", "Expires", Row::expires),
            Column.of("NEXT ATTEMPT", "NextAttempt", Row::nextAttempt),
            Column.of("ERROR", "Error", Row::error));

    @Mixin
    private ListOptions options = new ListOptions();

    private final Swarm swarm;

    private record Row(String host, String tls, String state, String expires, String nextAttempt, String error) {}

    @Activate
    public CertificateLs(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        List<CertificateInfo> certificates = CertificateInfo.all(swarm.view());
        Instant now = swarm.now();
        List<Row> rows = certificates.stream().map(info -> row(info, now)).toList();
        return Outcome.table(COLUMNS, rows, options);
    }

    private static Row row(CertificateInfo info, Instant now) {
        Optional<Instant> expiry = info.certificate().map(HostCertificate::notAfter);
        String state = expiry.map(time -> time.isAfter(now) ? "Valid" : "Expired")
                .orElse(info.error().isEmpty() ? "Pending" : "Failed");
        String next = info.nextAttempt().isAfter(now) ? Texts.time(info.nextAttempt()) : "now";
        return new Row(
                info.host(),
                info.site().tls().toString(),
                state,
                expiry.map(Texts::time).orElse(""),
                info.mode() == Tls.Mode.SECRET ? "" : next,
                info.error());
    }
}
