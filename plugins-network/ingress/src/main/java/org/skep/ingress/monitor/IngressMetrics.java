package org.skep.ingress.monitor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Metric;
import org.skep.api.monitor.MetricSource;
import org.skep.api.swarm.Swarm;
import org.skep.ingress.certificate.CertificateInfo;

/** The metrics of certificates. Every manager reports them from its copy of the state. */
@Component(service = MetricSource.class)
public final class IngressMetrics implements MetricSource {

    private final Swarm swarm;

    @Activate
    public IngressMetrics(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<Metric> metrics() {
        List<Metric> metrics = new ArrayList<>();
        for (CertificateInfo info :
                swarm.findLocalView().map(CertificateInfo::all).orElse(List.of())) {
            Map<String, String> labels = Map.of("host", info.host());
            int failing = info.error().isEmpty() ? 0 : 1;
            metrics.add(Metric.gauge("route_certificate_failing", "1 if the last attempt failed.", labels, failing));
            info.certificate().ifPresent(certificate -> {
                double expiry = (double) certificate.notAfter().getEpochSecond();
                String name = "route_certificate_expiry_timestamp_seconds";
                metrics.add(Metric.gauge(name, "Expiry of the certificate of a route's host name.", labels, expiry));
            });
        }
        return metrics;
    }
}
