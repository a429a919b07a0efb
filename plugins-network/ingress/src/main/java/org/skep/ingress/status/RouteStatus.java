package org.skep.ingress.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.ingress.certificate.CertificateInfo;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.certificate.SharedCertificates;
import org.skep.ingress.route.Maintenance;
import org.skep.ingress.route.PasswordList;
import org.skep.ingress.route.Passwords;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.RouteTable;
import org.skep.ingress.route.Site;
import org.skep.ingress.route.TargetProbe;

/** A route as users see it. */
public record RouteStatus(String address, String service, String target, String tls, String status) {

    public static final String READY = "Ready";
    public static final String MAINTENANCE = "Maintenance";

    /** Returns the served routes, sorted by host name and path, followed by the ignored routes. */
    public static List<RouteStatus> all(SwarmView view, TargetProbe probe) {
        return all(view, RouteTable.of(view), probe);
    }

    public static List<RouteStatus> all(SwarmView view, RouteTable table, TargetProbe probe) {
        Set<Site.Binding> closed = probe.findClosed(
                table.sites().stream().flatMap(site -> site.bindings().stream()).toList());
        List<RouteStatus> routes = new ArrayList<>();
        Set<String> inMaintenance =
                Maintenance.all(view).stream().map(Maintenance::target).collect(Collectors.toSet());
        SharedCertificates shared = new SharedCertificates(table.sites(), host -> view.get(HostCertificate.TYPE, host));
        for (Site site : table.sites()) {
            Optional<String> certificateProblem = site.tls().enabled() && !shared.isCovered(site)
                    ? certificateProblem(CertificateInfo.of(site, view))
                    : Optional.empty();
            for (Site.Binding binding : site.bindings()) {
                String status = passwordProblem(binding.route(), view)
                        .or(() -> certificateProblem)
                        .orElse(READY);
                if (binding.stopped()
                        || Maintenance.targetsOf(binding.route()).stream().anyMatch(inMaintenance::contains)) {
                    status = MAINTENANCE;
                } else if (isMissingTasks(binding, view)) {
                    status = "No running task";
                } else if (closed.contains(binding)) {
                    status = "No task accepts connections on port "
                            + binding.route().port();
                }
                String tls = site.tls().toString();
                routes.add(new RouteStatus(
                        binding.route().address(), binding.serviceName(), target(binding), tls, status));
            }
        }
        for (RouteTable.Ignored route : table.ignored()) {
            routes.add(new RouteStatus(route.text(), route.serviceName(), "", "", "Ignored: " + route.reason()));
        }
        return routes;
    }

    /** Describes the options of routes that break some valid requests. */
    public static List<String> warnings(SwarmView view, RouteTable table, Predicate<Site.Binding> selected) {
        return table.sites().stream()
                .flatMap(site -> site.bindings().stream())
                .filter(selected)
                .map(Site.Binding::route)
                .flatMap(route -> warnings(view, route).stream())
                .toList();
    }

    public static List<String> warnings(SwarmView view, Route route) {
        List<String> warnings = new ArrayList<>();
        String prefix = "route " + route.address() + ": ";
        String secret = route.options().authSecret();
        if (!secret.isEmpty()
                && view.secret(secret).filter(PasswordList::hasDesHash).isPresent()) {
            warnings.add(prefix + "secret " + secret
                    + " seems to have DES hashes, whose text does not log in; create the lines with"
                    + " \"htpasswd -nB USER\", or write a plain password as USER:{PLAIN}PASSWORD");
        }
        if (!secret.isEmpty()) {
            view.secret(secret)
                    .map(PasswordList::ignoredLines)
                    .orElse(List.of())
                    .forEach(problem ->
                            warnings.add(prefix + "a user of secret " + secret + " cannot log in: " + problem));
        }
        return warnings;
    }

    private static Optional<String> certificateProblem(CertificateInfo info) {
        if (!info.error().isEmpty()) {
            return Optional.of("Certificate error: " + info.error());
        }
        return info.certificate().isEmpty() ? Optional.of("Waiting for a certificate") : Optional.empty();
    }

    private static Optional<String> passwordProblem(Route route, SwarmView view) {
        return Optional.of(route.options().authSecret())
                .filter(secret -> !secret.isEmpty())
                .flatMap(secret -> view.get(Passwords.TYPE, secret))
                .map(Passwords::error)
                .filter(error -> !error.isEmpty())
                .map(error -> "Refuses all requests: " + error);
    }

    private static boolean isMissingTasks(Site.Binding binding, SwarmView view) {
        return binding.route().port() != 0
                && view.tasks(binding.serviceId()).stream()
                        .noneMatch(task -> task.state() == TaskInfo.State.RUNNING && !task.stopping());
    }

    private static String target(Site.Binding binding) {
        Route route = binding.route();
        if (binding.dashboard()) {
            return "dashboard";
        }
        return route.redirect().isEmpty() ? route.port() + (route.h2c() ? "/h2c" : "") : route.redirect();
    }
}
