package org.skep.agent.session;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.NodeRuntime;

/** Checks that the runtime responds, and that its disks and the disk of the state directory have space. */
@Component
public final class RuntimeCheck implements HostCheck {

    private static final int NEARLY_FULL_PERCENT = 85;

    private final Path stateDir;
    private final NodeRuntime runtime;

    /** @param runtime null if the bundle of the runtime is stopped */
    @Activate
    public RuntimeCheck(
            @Reference NodeConfig config,
            @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
                    NodeRuntime runtime) {
        this.stateDir = config.stateDir();
        this.runtime = runtime;
    }

    @Override
    public String name() {
        return "runtime";
    }

    @Override
    public List<Finding> run() {
        String effect = "The node cannot start tasks.";
        List<Finding> findings = new ArrayList<>();
        List<Path> directories = new ArrayList<>(List.of(stateDir));
        if (runtime == null) {
            findings.add(
                    Finding.error("the runtime's bundle is not active", effect, "See \"bundle diag\" on the node."));
        } else {
            try {
                runtime.driver().info();
            } catch (RuntimeException e) {
                findings.add(Finding.error(
                        "the " + runtime.name() + " runtime does not respond: " + e.getMessage(),
                        effect,
                        "See \"systemctl status docker\", and run \"systemctl restart docker\"."));
            }
            directories.addAll(runtime.driver().dataDirectories());
        }
        directories.stream().distinct().forEach(directory -> checkDisk(directory)
                .ifPresent(findings::add));
        return findings;
    }

    private static Optional<Finding> checkDisk(Path directory) {
        String fix = "Free space, for example with \"docker system prune\", or enlarge the disk.";
        if (RuntimeHealth.measureFreeBytes(directory) < RuntimeHealth.FULL_BYTES) {
            return Optional.of(Finding.error(
                    "the disk of " + directory + " is full", "Tasks and the daemon cannot write their data.", fix));
        }
        int percent = DiskUsage.measure(directory.toFile()).orElse(0);
        return Optional.of(Finding.warning(
                        "the disk of " + directory + " is " + percent + "% full",
                        "Tasks and the daemon fail when the disk is full.",
                        fix))
                .filter(finding -> percent >= NEARLY_FULL_PERCENT);
    }

    @Override
    public Map<String, String> archiveFiles() {
        return runtime == null
                ? Map.of()
                : Map.of("runtime.txt", runtime.name() + " " + runtime.driver().info() + "\n");
    }
}
