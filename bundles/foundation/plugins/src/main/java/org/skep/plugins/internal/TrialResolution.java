package org.skep.plugins.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.resource.Capability;
import org.osgi.resource.Requirement;
import org.osgi.resource.Resource;
import org.osgi.resource.Wire;
import org.osgi.resource.Wiring;
import org.osgi.service.resolver.HostedCapability;
import org.osgi.service.resolver.ResolutionException;
import org.osgi.service.resolver.ResolveContext;
import org.osgi.service.resolver.Resolver;

/** Runs the framework's resolver on the bundles as they would be after a change. The framework stays unchanged. */
final class TrialResolution extends ResolveContext {

    private final BundleContext context;
    private final FrameworkWiring framework;
    private final List<Bundle> replaced;
    private final List<Resource> mandatory = new ArrayList<>();
    private final Map<Resource, Wiring> wirings = new HashMap<>();

    TrialResolution(BundleContext context, List<Bundle> candidates, List<Bundle> replaced) {
        this.context = context;
        this.replaced = replaced;
        framework = context.getBundle(0).adapt(FrameworkWiring.class);
        Collection<Bundle> refreshed = framework.getDependencyClosure(replaced);
        for (Bundle bundle : context.getBundles()) {
            BundleWiring wiring = bundle.adapt(BundleWiring.class);
            if (replaced.contains(bundle)) {
                continue;
            }
            if (candidates.contains(bundle) || refreshed.contains(bundle)) {
                mandatory.add(bundle.adapt(BundleRevision.class));
            } else if (wiring != null) {
                wirings.put(wiring.getRevision(), wiring);
            }
        }
    }

    Map<Resource, List<Wire>> resolve() throws ResolutionException {
        ServiceReference<Resolver> resolver = context.getServiceReference(Resolver.class);
        try {
            return context.getService(resolver).resolve(this);
        } finally {
            context.ungetService(resolver);
        }
    }

    @Override
    public Collection<Resource> getMandatoryResources() {
        return mandatory;
    }

    @Override
    public Map<Resource, Wiring> getWirings() {
        return wirings;
    }

    /** Prefers resolved providers, as the framework does. */
    @Override
    public List<Capability> findProviders(Requirement requirement) {
        return framework.findProviders(requirement).stream()
                .filter(provider -> !replaced.contains(provider.getRevision().getBundle()))
                .sorted(Comparator.comparing(provider -> !wirings.containsKey(provider.getRevision())))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    @Override
    public int insertHostedCapability(List<Capability> capabilities, HostedCapability hosted) {
        capabilities.add(hosted);
        return capabilities.size() - 1;
    }

    @Override
    public boolean isEffective(Requirement requirement) {
        return requirement.getDirectives().getOrDefault("effective", "resolve").equals("resolve");
    }
}
