package org.skep.launcher;

import java.util.Collection;
import org.osgi.framework.Bundle;
import org.osgi.framework.hooks.resolver.ResolverHook;
import org.osgi.framework.namespace.HostNamespace;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;

/**
 * Hides plug-ins from the distribution's bundles. Otherwise an optional import of a bundled library could resolve
 * against a plug-in, and a change of that plug-in would restart parts of Skep.
 */
final class PluginIsolation implements ResolverHook {

    static boolean isPlugin(Bundle bundle) {
        return bundle.getLocation().matches("(plugin|deploy):.*");
    }

    private static boolean isOfDistribution(BundleRevision revision) {
        return revision.getBundle().getLocation().startsWith("reference:");
    }

    @Override
    public void filterMatches(BundleRequirement requirement, Collection<BundleCapability> candidates) {
        if (isOfDistribution(requirement.getRevision())) {
            candidates.removeIf(candidate -> isPlugin(candidate.getRevision().getBundle()));
        } else if (requirement.getNamespace().equals(HostNamespace.HOST_NAMESPACE)) {
            // A fragment becomes part of its host.
            candidates.removeIf(candidate -> isOfDistribution(candidate.getRevision()));
        }
    }

    @Override
    public void filterResolvable(Collection<BundleRevision> candidates) {}

    @Override
    public void filterSingletonCollisions(BundleCapability singleton, Collection<BundleCapability> candidates) {}

    @Override
    public void end() {}
}
