package org.skep.plugins.internal;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.skep.api.network.NetworkDriver;
import org.skep.api.volume.VolumeDriver;
import org.skep.daemon.SwarmBundles.Drivers;

/** The volume and network drivers of a bundle. */
record BundleDrivers(Bundle bundle, Collection<ComponentDescriptionDTO> components) {

    /** Returns the drivers of the bundle's components, including components that have not started. */
    Drivers declared() {
        return new Drivers(declared(VolumeDriver.class), declared(NetworkDriver.class));
    }

    private List<String> declared(Class<?> type) {
        return implementing(type)
                .flatMap(component -> Stream.ofNullable(component.properties.get(DriverName.PROPERTY)))
                .map(String::valueOf)
                .toList();
    }

    private Stream<ComponentDescriptionDTO> implementing(Class<?> type) {
        return components.stream()
                .filter(component -> List.of(component.serviceInterfaces).contains(type.getName()));
    }

    /** Finds a driver that is declared and was registered before an update, but is not registered now. */
    Optional<String> findLost(List<DriverName> registeredBefore) {
        List<DriverName> registered = DriverName.registeredBy(bundle);
        return registeredBefore.stream()
                .filter(driver -> declared(driver.type()).contains(driver.name()) && !registered.contains(driver))
                .map(driver -> driver.type().getSimpleName() + " " + driver.name())
                .findFirst();
    }

    /** Finds a driver without a name. A bundle that also has a named driver may use such a component internally. */
    Optional<String> findUnnamed() {
        return DriverName.TYPES.stream()
                .filter(type -> declared(type).isEmpty())
                .flatMap(this::implementing)
                .filter(component -> !component.configurationPolicy.equals("require"))
                .map(component -> component.name + " lacks the property " + DriverName.PROPERTY + "=NAME")
                .findFirst();
    }

    static List<ServiceReference<?>> services(Bundle bundle) {
        ServiceReference<?>[] services = bundle.getRegisteredServices();
        return services == null ? List.of() : List.of(services);
    }
}
