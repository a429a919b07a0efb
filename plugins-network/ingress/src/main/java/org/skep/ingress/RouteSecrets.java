package org.skep.ingress;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.SecretReferences;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.certificate.Pem;
import org.skep.ingress.route.IngressSettings;
import org.skep.ingress.route.PasswordList;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.RouteTable;
import org.skep.ingress.route.Site;
import org.skep.ingress.route.Tls;
import org.skep.ingress.text.Texts;

/** Declares the password lists and certificates that routes and settings refer to. */
@Component
public final class RouteSecrets implements SecretReferences {
    private static final Index<ServiceInfo> BY_SECRET = Index.of(service -> Stream.concat(
                    service.servingDefinitions().stream(), Stream.of(service.definition()))
            .flatMap(definition -> RouteTable.parse(definition).stream())
            .flatMap(route -> Stream.of(
                    route.options().authSecret(), route.tls().map(Tls::secret).orElse("")))
            .flatMap(Site::secretKey));

    private final Swarm swarm;

    @Activate
    public RouteSecrets(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<Use> ofService(ServiceDefinition service) {
        return RouteTable.parse(service).stream()
                .flatMap(route -> Stream.concat(
                        uses(route, "route " + route.address() + " of service " + service.name()),
                        sharedCertificate(route.host(), service).stream()))
                .toList();
    }

    @Override
    public Optional<Set<String>> findServices(String secret) {
        SwarmView view = swarm.localView();
        return Optional.of(Stream.concat(
                        Site.secretKey(secret)
                                .flatMap(view.servicesBy(BY_SECRET)::get)
                                .map(ServiceInfo::name),
                        Site.withTlsSecret(view, secret).flatMap(site -> site.tlsDependents().stream()))
                .collect(Collectors.toSet()));
    }

    @Override
    public List<Use> ofResources() {
        SwarmView view = swarm.localView();
        return Stream.concat(
                        IngressSettings.dashboard(view).stream().flatMap(route -> uses(route, "the dashboard")),
                        Stream.of(view.setting(IngressSettings.ACME_CA_SECRET))
                                .filter(secret -> !secret.isEmpty())
                                .map(secret ->
                                        new Use(secret, "the setting acme-ca-secret", RouteSecrets::problemOfRoots)))
                .toList();
    }

    /** The message does not name the service, which the owner of the secret may not be allowed to see. */
    private Optional<Use> sharedCertificate(String host, ServiceDefinition service) {
        return swarm.localView()
                .get(Site.TYPE, host)
                .filter(site -> site.tlsDependents().contains(service.name()))
                .map(site -> site.tls().secret())
                .filter(secret -> !secret.isEmpty())
                .map(secret -> new Use(
                        secret,
                        "the certificate of the shared host name " + host,
                        content -> problemOfCertificate(host, content)));
    }

    private Stream<Use> uses(Route route, String user) {
        return Stream.of(
                        new Use(route.options().authSecret(), user, RouteSecrets::problemOfPasswords),
                        new Use(
                                route.tls().map(Tls::secret).orElse(""),
                                "the certificate of " + user,
                                content -> problemOfCertificate(route.host(), content)))
                .filter(use -> !use.secret().isEmpty());
    }

    private Optional<String> problemOfCertificate(String host, SecretValue content) {
        try {
            HostCertificate.fromSecret(host, "", content, swarm.now());
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            return Optional.of(Texts.line(e.getMessage()));
        }
    }

    private static Optional<String> problemOfRoots(SecretValue content) {
        try {
            Pem.certificates(content.reveal());
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            return Optional.of(Texts.line(e.getMessage()));
        }
    }

    private static Optional<String> problemOfPasswords(SecretValue content) {
        try {
            PasswordList.parse(content);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
    }
}
