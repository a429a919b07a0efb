package org.skep.doctor;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.node.NodeConfig;

/** Checks the daemon's heap, and whether Java has been replaced since the daemon started. */
@Component
public final class JavaCheck implements HostCheck {

    private static final int MAX_HEAP_PERCENT = 85;

    private final String skepVersion;
    private final Path executable;
    private final LongSupplier heapPercent;

    @Activate
    public JavaCheck(@Reference NodeConfig config) {
        this(config.version(), Path.of("/proc/self/exe"), JavaCheck::heapPercentAfterCollection);
    }

    /** @param executable a link to the running program */
    JavaCheck(String skepVersion, Path executable, LongSupplier heapPercent) {
        this.skepVersion = skepVersion;
        this.executable = executable;
        this.heapPercent = heapPercent;
    }

    @Override
    public String name() {
        return "java";
    }

    @Override
    public List<Finding> run() throws IOException {
        List<Finding> findings = new ArrayList<>();
        if (Files.isSymbolicLink(executable)
                && Files.readSymbolicLink(executable).toString().endsWith(" (deleted)")) {
            findings.add(Finding.warning(
                    "Java was updated or removed after skepd started",
                    "The daemon runs the old version, and can fail when it loads a library of the new version.",
                    "Run \"systemctl restart skepd\". Tasks keep running."));
        }
        long percent = heapPercent.getAsLong();
        if (percent >= MAX_HEAP_PERCENT) {
            findings.add(Finding.warning(
                    "the heap is " + percent + "% full after a garbage collection",
                    "The daemon is slow, and exits if the heap is full.",
                    "Raise -Xmx in SKEPD_OPTS, and run \"systemctl restart skepd\"."));
        }
        return findings;
    }

    private static long heapPercentAfterCollection() {
        long used = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
        return used * 100 / Runtime.getRuntime().maxMemory();
    }

    /** Omits the JVM's arguments and the environment, which can contain the password of a proxy. */
    @Override
    public Map<String, String> archiveFiles() {
        StringBuilder versions = new StringBuilder("skep: " + skepVersion + "\n");
        for (String key : List.of("java.vendor", "java.runtime.version", "os.name", "os.version", "os.arch")) {
            versions.append(key + ": " + System.getProperty(key) + "\n");
        }
        versions.append("heap: " + ManagementFactory.getMemoryMXBean().getHeapMemoryUsage() + "\n");
        StringBuilder threads = new StringBuilder();
        Thread.getAllStackTraces().forEach((thread, frames) -> {
            threads.append(thread.getName() + " " + thread.getState() + "\n");
            Stream.of(frames).forEach(frame -> threads.append("    at " + frame + "\n"));
        });
        return Map.of("versions.txt", versions.toString(), "threads.txt", threads.toString());
    }
}
