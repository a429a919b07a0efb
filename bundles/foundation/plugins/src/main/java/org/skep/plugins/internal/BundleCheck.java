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

/** Reports bundles that are stopped or have failed, and drivers with several owners. */
@Component
public final class BundleCheck implements HostCheck {

    private final BundleContext context;
    private final BundleInstaller installer;
    private final BundleDiagnostics diagnostics;
    private final DeployDirectory deployDirectory;

    @Activate
    public BundleCheck(
            BundleContext context,
            @Reference BundleInstaller installer,
            @Reference BundleDiagnostics diagnostics,
            @Reference DeployDirectory deployDirectory) {
        this.context = context;
        this.installer = installer;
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
        DriverOwners.installed(installer, DriverName::providedBy).byDriver().forEach((driver, owners) -> {
            if (owners.size() > 1) {
                findings.add(describeDuplicate(driver, owners));
            }
        });
        return findings;
    }

    private static Finding describeDuplicate(DriverName driver, List<Bundle> owners) {
        return Finding.error(
                "the bundles " + owners.stream().map(Bundle::getSymbolicName).collect(Collectors.joining(" and "))
                        + " provide the same " + driver,
                "The node uses neither driver while both bundles are active.",
                "Move any data to the driver that you keep. Then run \"plugin rm\" or \"bundle uninstall\".");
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
