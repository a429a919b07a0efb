package org.skep.plugins.internal;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.skep.api.network.NetworkDriver;
import org.skep.api.node.SwarmBundles.Drivers;
import org.skep.api.volume.VolumeDriver;

/** The volume and network drivers of a bundle. */
record BundleDrivers(Bundle bundle, Collection<ComponentDescriptionDTO> components) {

    private static final String NAME = "skep.driver";
    private static final List<Class<?>> TYPES = List.of(VolumeDriver.class, NetworkDriver.class);

    /** Returns the drivers of the bundle's components, including components that have not started. */
    Drivers declared() {
        return new Drivers(declared(VolumeDriver.class), declared(NetworkDriver.class));
    }

    private List<String> declared(Class<?> type) {
        return implementing(type)
                .flatMap(component -> Stream.ofNullable(component.properties.get(NAME)))
                .map(String::valueOf)
                .toList();
    }

    private Stream<ComponentDescriptionDTO> implementing(Class<?> type) {
        return components.stream()
                .filter(component -> List.of(component.serviceInterfaces).contains(type.getName()));
    }

    /** Returns the drivers that tasks can use now, each as {@code TYPE NAME}. */
    Set<String> registered() {
        Set<String> drivers = new TreeSet<>();
        for (ServiceReference<?> service : services(bundle)) {
            TYPES.stream()
                    .filter(type -> List.of((String[]) service.getProperty(Constants.OBJECTCLASS))
                            .contains(type.getName()))
                    .forEach(type -> drivers.add(type.getSimpleName() + " " + service.getProperty(NAME)));
        }
        return drivers;
    }

    /** Finds a driver that is declared and was registered before an update, but is not registered now. */
    Optional<String> findLost(Set<String> registeredBefore) {
        Set<String> registered = registered();
        return TYPES.stream()
                .flatMap(type -> declared(type).stream().map(name -> type.getSimpleName() + " " + name))
                .filter(driver -> registeredBefore.contains(driver) && !registered.contains(driver))
                .findFirst();
    }

    /** Finds a driver without a name. A bundle that also has a named driver may use such a component internally. */
    Optional<String> findUnnamed() {
        return TYPES.stream()
                .filter(type -> declared(type).isEmpty())
                .flatMap(this::implementing)
                .filter(component -> !component.configurationPolicy.equals("require"))
                .map(component -> component.name + " lacks the property " + NAME + "=NAME")
                .findFirst();
    }

    static List<ServiceReference<?>> services(Bundle bundle) {
        ServiceReference<?>[] services = bundle.getRegisteredServices();
        return services == null ? List.of() : List.of(services);
    }
}
