package org.skep.shell.commands.network;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Session;
import org.skep.command.support.feature.DeployListener;
import org.skep.control.Control;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;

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
        Set<String> deployed = services.stream()
                .filter(spec -> spec.getTask().getNetworksCount() > 0)
                .map(SharedAliasWarning::name)
                .collect(Collectors.toSet());
        // The stored specifications have the IDs of the networks.
        Map<Key, List<ServiceSpec>> owners = new LinkedHashMap<>();
        for (Service service :
                deployed.isEmpty() ? List.<Service>of() : control.services().list()) {
            keys(service.getSpec())
                    .forEach(key -> owners.computeIfAbsent(key, any -> new ArrayList<>())
                            .add(service.getSpec()));
        }
        owners.forEach((key, specs) -> specs.stream()
                .filter(spec -> deployed.contains(name(spec)))
                .findFirst()
                .ifPresent(spec -> specs.stream()
                        .filter(other -> other != spec && !(key.isShortName(spec) && key.isShortName(other)))
                        .findFirst()
                        .ifPresent(other -> session.err()
                                .println("warning: the name " + key.name() + " resolves to both " + name(spec) + " and "
                                        + name(other)))));
    }

    /** A DNS name on a network, in lower case. */
    private record Key(String networkId, String name) {

        /** Stacks on one network commonly have services with the same short name. */
        boolean isShortName(ServiceSpec spec) {
            return SharedAliasWarning.name(spec).toLowerCase(Locale.ROOT).endsWith("_" + name);
        }
    }

    private static Stream<Key> keys(ServiceSpec spec) {
        return spec.getTask().getNetworksList().stream()
                .flatMap(network -> Stream.concat(Stream.of(name(spec)), network.getAliasesList().stream())
                        .map(name -> new Key(network.getTarget(), name.toLowerCase(Locale.ROOT))))
                .distinct();
    }

    private static String name(ServiceSpec spec) {
        return spec.getAnnotations().getName();
    }
}
