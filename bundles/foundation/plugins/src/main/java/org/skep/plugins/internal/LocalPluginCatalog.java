package org.skep.plugins.internal;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.daemon.PluginCatalog;

/** Reads the plug-ins and their dependencies from the manifests, which stopped bundles also have. */
@Component
public final class LocalPluginCatalog implements PluginCatalog {

    /** The plug-in's name, followed by {@link #REQUIRED} if the plug-in cannot be disabled. */
    private static final String HEADER = "Skep-Plugin";

    private static final String REQUIRED = ";required:=true";

    private final BundleInstaller installer;
    private final BundleDiagnostics diagnostics;

    @Activate
    public LocalPluginCatalog(@Reference BundleInstaller installer, @Reference BundleDiagnostics diagnostics) {
        this.installer = installer;
        this.diagnostics = diagnostics;
    }

    @Override
    public List<BuiltIn> builtIn() {
        return installer.readBundles(this::describe).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<BuiltIn> describe(Bundle bundle) {
        return Optional.ofNullable(bundle.getHeaders("").get(HEADER))
                .filter(header -> !BundleInstaller.isPlugin(bundle))
                .map(header -> new BuiltIn(
                        header.replace(REQUIRED, ""),
                        bundle.getSymbolicName(),
                        bundle.getHeaders("").get(Constants.BUNDLE_DESCRIPTION),
                        header.endsWith(REQUIRED),
                        diagnostics.drivers(bundle).declared()));
    }

    @Override
    public boolean isRunning(String bundle) {
        return installer
                .find(bundle)
                .filter(found -> diagnostics.faults(found).isEmpty()
                        && diagnostics.findDisabled(bundle).isEmpty())
                .isPresent();
    }

    @Override
    public Set<String> dependents(String bundle) {
        List<BundleRevision> all = installer.readBundles(each -> each.adapt(BundleRevision.class));
        List<BundleRevision> named = all.stream()
                .filter(revision -> bundle.equals(revision.getSymbolicName()))
                .toList();
        List<BundleRevision> others =
                all.stream().filter(revision -> !named.contains(revision)).toList();
        return others.stream()
                .filter(revision -> revision.getDeclaredRequirements(null).stream()
                        .filter(requirement -> requirement
                                .getDirectives()
                                .getOrDefault(Constants.RESOLUTION_DIRECTIVE, Constants.RESOLUTION_MANDATORY)
                                .equals(Constants.RESOLUTION_MANDATORY))
                        .anyMatch(requirement -> provides(named, requirement) && !provides(others, requirement)))
                .map(BundleRevision::getSymbolicName)
                .collect(Collectors.toSet());
    }

    private static boolean provides(List<BundleRevision> bundles, BundleRequirement requirement) {
        return bundles.stream()
                .flatMap(bundle -> bundle.getDeclaredCapabilities(requirement.getNamespace()).stream())
                .anyMatch(requirement::matches);
    }
}
