package org.skep.shell.commands.network;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Session;
import org.skep.control.Control;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.shell.commands.feature.DeployListener;

/** Warns if an alias, such as a {@code container_name}, also names another service on the same network. */
@Component
public final class SharedAliasWarning implements DeployListener {

    private final Control control;

    @Activate
    public SharedAliasWarning(@Reference Control control) {
        this.control = control;
    }

    @Override
    public void beforeDeploy(List<ServiceSpec> services, Session session) {}

    @Override
    public void afterDeploy(List<ServiceSpec> services, Session session) {
        Set<String> names = services.stream()
                .filter(spec -> spec.getTask().getNetworksList().stream()
                        .anyMatch(network -> !ownAliases(spec, network).isEmpty()))
                .map(SharedAliasWarning::name)
                .collect(Collectors.toSet());
        // The stored specifications have the IDs of the networks.
        List<ServiceSpec> stored = names.isEmpty()
                ? List.of()
                : control.services().list().stream().map(Service::getSpec).toList();
        stored.stream().filter(spec -> names.contains(name(spec))).forEach(spec -> spec.getTask()
                .getNetworksList()
                .forEach(network -> ownAliases(spec, network).forEach(alias -> stored.stream()
                        .filter(other -> other != spec && hasName(other, network.getTarget(), alias))
                        .findFirst()
                        .ifPresent(other -> session.err()
                                .println("warning: the name " + alias + " resolves to both " + name(spec) + " and "
                                        + name(other))))));
    }

    /** Omits the short name in a stack, which several stacks commonly share. */
    private static List<String> ownAliases(ServiceSpec spec, NetworkAttachmentConfig network) {
        return network.getAliasesList().stream()
                .filter(alias -> !name(spec).endsWith("_" + alias))
                .toList();
    }

    private static boolean hasName(ServiceSpec spec, String networkId, String alias) {
        return spec.getTask().getNetworksList().stream()
                .filter(network -> network.getTarget().equals(networkId))
                .anyMatch(network ->
                        name(spec).equals(alias) || network.getAliasesList().contains(alias));
    }

    private static String name(ServiceSpec spec) {
        return spec.getAnnotations().getName();
    }
}
