package org.skep.ingress.monitor;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.ConditionTracker;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.certificate.CertificateInfo;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.route.NodeProblem;
import org.skep.ingress.text.Texts;

/** Reports certificates that fail or expire, and nodes that do not serve the routes. */
@Component(service = ConditionSource.class)
public final class IngressConditions implements ConditionSource {

    /** Allows for the first three attempts, and for a new DNS record. */
    private static final Duration FAILURE_DELAY = Duration.ofMinutes(15);

    private static final Duration DELAY = Duration.ofMinutes(1);
    private static final Duration EXPIRY_WARNING = Duration.ofDays(14);

    private final Swarm swarm;
    private final ConditionTracker certificates = new ConditionTracker(CertificateInfo::changed);

    @Activate
    public IngressConditions(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String name() {
        return "ingress";
    }

    @Override
    public List<Condition> conditions() {
        SwarmView view = swarm.localView();
        List<Condition> conditions = new ArrayList<>(certificates.conditions(
                view,
                swarm.now(),
                (host, found) -> CertificateInfo.find(view, host).flatMap(info -> check(info, view, found))));
        for (NodeProblem problem : NodeProblem.all(view)) {
            String summary = "Node " + problem.hostname() + " does not serve all routes: " + problem.reason();
            conditions.add(new Condition(
                    "routes-not-served", problem.hostname(), Optional.empty(), Severity.WARNING, summary, DELAY));
        }
        return conditions;
    }

    /** Returns when the warning about the certificate's expiry begins. */
    private Optional<Instant> check(CertificateInfo info, SwarmView view, Consumer<Condition> found) {
        if (!info.error().isEmpty()) {
            String summary = "Cannot obtain a certificate for " + info.host() + ": " + info.error();
            Severity severity = info.certificate().isEmpty() ? Severity.CRITICAL : Severity.WARNING;
            found.accept(new Condition(
                    "certificate-failed", info.host(), stack(info, view), severity, summary, FAILURE_DELAY));
        }
        info.certificate()
                .filter(certificate -> swarm.now().isAfter(warningStart(certificate)))
                .ifPresent(certificate -> {
                    String summary = "The certificate of " + info.host() + " is valid only until "
                            + Texts.time(certificate.notAfter());
                    found.accept(new Condition(
                            "certificate-expiring", info.host(), stack(info, view), Severity.CRITICAL, summary, DELAY));
                });
        return info.certificate().map(IngressConditions::warningStart);
    }

    /** Uses a shorter period for a short lifetime, so that a regular renewal comes before the alert. */
    private static Instant warningStart(HostCertificate certificate) {
        return certificate
                .notAfter()
                .minus(Collections.min(
                        List.of(EXPIRY_WARNING, certificate.lifetime().dividedBy(10))));
    }

    private static Optional<String> stack(CertificateInfo info, SwarmView view) {
        return view.service(info.site().bindings().get(0).serviceId())
                .flatMap(service -> service.definition().stack());
    }
}
