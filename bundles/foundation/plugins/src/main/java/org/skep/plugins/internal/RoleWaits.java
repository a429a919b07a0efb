package org.skep.plugins.internal;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.skep.api.node.NodeCredentials;
import org.skep.api.node.SwarmMembership;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.ManagerStart;
import org.skep.daemon.NodeAddresses;
import org.skep.daemon.NodeFacts;
import org.skep.daemon.StateCipher;

/** Finds the components that wait for a role that this node does not have, directly or through other components. */
record RoleWaits(ServiceComponentRuntime runtime) {

    /** Skep's conditions are the roles, and abilities of the host that {@code doctor} checks. */
    private static final String CONDITION = "(osgi.condition.id=skep.";

    /** The services that a role registers without a component. */
    private static final Set<String> ROLE_SERVICES = Set.of(
            SwarmMembership.class.getName(),
            KnownManagers.class.getName(),
            NodeFacts.class.getName(),
            NodeAddresses.class.getName(),
            NodeCredentials.class.getName(),
            StateCipher.class.getName(),
            ManagerStart.class.getName(),
            "org.skep.store.Consensus",
            "org.skep.store.Proposer");

    Set<String> componentNames() {
        Set<String> names = new HashSet<>();
        Set<String> services = new HashSet<>(ROLE_SERVICES);
        Collection<ComponentDescriptionDTO> all = runtime.getComponentDescriptionDTOs();
        for (int before = -1; before < names.size(); ) {
            before = names.size();
            for (ComponentDescriptionDTO component : all) {
                if (!names.contains(component.name) && waitsForRole(component, services)) {
                    names.add(component.name);
                    services.addAll(List.of(component.serviceInterfaces));
                }
            }
        }
        return names;
    }

    private boolean waitsForRole(ComponentDescriptionDTO component, Set<String> services) {
        return runtime.getComponentConfigurationDTOs(component).stream()
                .flatMap(configuration -> Stream.of(configuration.unsatisfiedReferences))
                .anyMatch(missing -> String.valueOf(missing.target).contains(CONDITION)
                        || Stream.of(component.references)
                                .anyMatch(reference -> reference.name.equals(missing.name)
                                        && services.contains(reference.interfaceName)));
    }
}
