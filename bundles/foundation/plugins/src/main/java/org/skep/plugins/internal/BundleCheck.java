package org.skep.plugins.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;

/** Reports bundles that are stopped or have failed. */
@Component
public final class BundleCheck implements HostCheck {

    private final BundleContext context;
    private final BundleDiagnostics diagnostics;
    private final DeployDirectory deployDirectory;

    @Activate
    public BundleCheck(
            BundleContext context,
            @Reference BundleDiagnostics diagnostics,
            @Reference DeployDirectory deployDirectory) {
        this.context = context;
        this.diagnostics = diagnostics;
        this.deployDirectory = deployDirectory;
    }

    @Override
    public String name() {
        return "bundles";
    }

    @Override
    public List<Finding> run() {
        String effect = "The bundle's features are missing on this node.";
        List<Finding> findings = new ArrayList<>();
        for (Bundle bundle : context.getBundles()) {
            String name = bundle.getSymbolicName();
            // An admin may have stopped the bundle on purpose.
            boolean stopped = bundle.getState() == Bundle.RESOLVED;
            String fix = "Run \"bundle " + (stopped ? "start " : "diag ") + name + "\" on the node.";
            diagnostics
                    .faults(bundle)
                    .forEach(fault ->
                            findings.add(Finding.error(fault, effect, fix).errorOnlyIf(!stopped)));
        }
        deployDirectory
                .rejections()
                .forEach(rejection -> findings.add(
                        Finding.warning(rejection, effect, "Replace or delete the file in the deploy directory.")));
        return findings;
    }

    @Override
    public Map<String, String> archiveFiles() {
        return Map.of(
                "bundles.txt",
                Stream.of(context.getBundles())
                        .map(bundle -> bundle.getSymbolicName() + " " + bundle.getVersion() + " "
                                + BundleStates.of(bundle) + "\n")
                        .collect(Collectors.joining()));
    }
}
