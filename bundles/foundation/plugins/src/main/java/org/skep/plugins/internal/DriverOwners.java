package org.skep.plugins.internal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.skep.api.SkepException;

/** The bundles that provide each driver, at one moment. */
record DriverOwners(Map<DriverName, List<Bundle>> byDriver) {

    /** The owners on this node, including stopped bundles. */
    static DriverOwners installed(BundleInstaller installer, Function<Bundle, List<DriverName>> drivers) {
        return of(
                installer.readBundles(bundle -> bundle).stream()
                        .filter(bundle -> !BundlePlanner.isCandidate(bundle))
                        .toList(),
                drivers);
    }

    private static DriverOwners of(List<Bundle> bundles, Function<Bundle, List<DriverName>> drivers) {
        Map<DriverName, List<Bundle>> owners = new LinkedHashMap<>();
        for (Bundle bundle : bundles) {
            for (DriverName driver :
                    BundleStates.unlessUninstalled(bundle, drivers).orElse(List.of())) {
                owners.computeIfAbsent(driver, key -> new ArrayList<>()).add(bundle);
            }
        }
        return new DriverOwners(owners);
    }

    private List<Bundle> owners(DriverName driver) {
        return byDriver.getOrDefault(driver, List.of());
    }

    /**
     * Checks that no changed bundle becomes a second owner. A driver may move between the changed bundles.
     *
     * @param changed new bundles, and new versions of bundles
     */
    void requireNoSecondOwner(List<Bundle> changed) {
        List<String> names = changed.stream().map(Bundle::getSymbolicName).toList();
        of(changed, DriverName::providedBy).byDriver.forEach((driver, providers) -> {
            List<String> before =
                    owners(driver).stream().map(Bundle::getSymbolicName).toList();
            List<String> after = new ArrayList<>(before);
            after.removeAll(names);
            providers.forEach(bundle -> after.add(bundle.getSymbolicName()));
            for (Bundle bundle : providers) {
                if (after.size() > 1 && !before.contains(bundle.getSymbolicName())) {
                    after.remove(bundle.getSymbolicName());
                    throw SkepException.state(
                            "DRIVER_EXISTS",
                            "cannot install " + BundleInstaller.name(bundle) + ": " + driver + " belongs to the bundle "
                                    + after.get(0),
                            "give the new driver another name in its property " + DriverName.PROPERTY);
                }
            }
        });
    }
}
