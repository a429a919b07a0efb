package org.skep.plugins.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;

/** Finds the bundles that a change to one bundle affects. */
final class BundleDependents {

    private final FrameworkWiring wiring;

    BundleDependents(FrameworkWiring wiring) {
        this.wiring = wiring;
    }

    /**
     * Returns the bundles that are wired to the given bundle, directly or transitively. They restart when that bundle
     * is refreshed.
     */
    List<Bundle> findWiredDependents(Bundle bundle) {
        List<Bundle> dependents = new ArrayList<>(wiring.getDependencyClosure(List.of(bundle)));
        dependents.remove(bundle);
        return dependents;
    }

    /** Returns the names of the bundles that currently use a service of this bundle. */
    static Set<String> findServiceConsumers(Bundle bundle) {
        Set<String> names = new TreeSet<>();
        ServiceReference<?>[] services = bundle.getRegisteredServices();
        for (ServiceReference<?> service : services == null ? new ServiceReference<?>[0] : services) {
            Bundle[] consumers = service.getUsingBundles();
            for (Bundle consumer : consumers == null ? new Bundle[0] : consumers) {
                if (consumer.getBundleId() != 0 && !consumer.equals(bundle) && !isComponentRuntime(consumer)) {
                    names.add(consumer.getSymbolicName());
                }
            }
        }
        return names;
    }

    /**
     * The Declarative Services runtime is not reported as a consumer, because it uses services only on behalf of other
     * bundles.
     */
    private static boolean isComponentRuntime(Bundle bundle) {
        return bundle.getSymbolicName().equals("org.apache.felix.scr");
    }

    /** Describes each requirement of other bundles that would be unsatisfied without these bundles. */
    Set<String> findBrokenRequirements(List<Bundle> removed) {
        return findBrokenWires(removed)
                .map(wire -> wire.getRequirer().getSymbolicName() + " needs "
                        + BundleRequirements.describe(wire.getRequirement()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    Stream<BundleWire> findBrokenWires(List<Bundle> removed) {
        return removed.stream()
                .flatMap(bundle -> Optional.ofNullable(bundle.adapt(BundleWiring.class))
                        .map(current -> current.getProvidedWires(null))
                        .orElse(List.of())
                        .stream())
                .filter(wire -> !removed.contains(wire.getRequirer().getBundle())
                        && BundleRequirements.isMandatory(wire.getRequirement()))
                .filter(wire -> wiring.findProviders(wire.getRequirement()).stream()
                        .allMatch(provider ->
                                removed.contains(provider.getRevision().getBundle())));
    }

    static String names(Collection<Bundle> bundles) {
        Set<String> names = new TreeSet<>();
        bundles.forEach(bundle -> names.add(bundle.getSymbolicName()));
        return String.join(", ", names);
    }
}
