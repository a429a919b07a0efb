package org.skep.agent.session;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.DiskConsumer;
import org.skep.api.runtime.NodeRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that the runtime responds, and that its disks and the disk of the state directory have space. */
@Component
public final class RuntimeCheck implements HostCheck {

    private static final Logger LOG = LoggerFactory.getLogger(RuntimeCheck.class);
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
        Set<Object> disks = new HashSet<>();
        directories.removeIf(directory -> !disks.add(DiskReport.disk(directory))
                || !isFull(directory) && percentUsed(directory) < NEARLY_FULL_PERCENT);
        if (!directories.isEmpty()) {
            // A runtime that does not respond would only use up the time of the check.
            DiskReport report = new DiskReport(stateDir, findings.isEmpty() ? runtimeConsumers() : List.of());
            directories.forEach(directory -> findings.add(describeDisk(directory, report.fix(directory))));
        }
        return findings;
    }

    private List<DiskConsumer> runtimeConsumers() {
        try {
            return runtime.driver().diskConsumers();
        } catch (RuntimeException e) {
            LOG.warn("cannot measure the disk usage of the {} runtime: {}", runtime.name(), e.toString());
            return List.of();
        }
    }

    private static boolean isFull(Path directory) {
        return RuntimeHealth.measureFreeBytes(directory) < RuntimeHealth.FULL_BYTES;
    }

    private static int percentUsed(Path directory) {
        return DiskUsage.measure(directory.toFile()).orElse(0);
    }

    private static Finding describeDisk(Path directory, String fix) {
        return isFull(directory)
                ? Finding.error(
                        "the disk of " + directory + " is full", "Tasks and the daemon cannot write their data.", fix)
                : Finding.warning(
                        "the disk of " + directory + " is " + percentUsed(directory) + "% full",
                        "Tasks and the daemon fail when the disk is full.",
                        fix);
    }

    @Override
    public Map<String, String> archiveFiles() {
        return runtime == null
                ? Map.of()
                : Map.of("runtime.txt", runtime.name() + " " + runtime.driver().info() + "\n");
    }
}
