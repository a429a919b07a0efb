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
import java.util.function.Supplier;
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

    /** The serial collector pauses for more than a second with this much data. */
    private static final int MAX_SERIAL_MEBIBYTES = 512;

    private final String skepVersion;
    private final Path executable;
    private final Supplier<Heap> heap;

    /** @param usedMebibytes the size after the last garbage collection */
    record Heap(long usedMebibytes, long maxMebibytes, boolean hasSerialCollector) {}

    @Activate
    public JavaCheck(@Reference NodeConfig config) {
        this(config.version(), Path.of("/proc/self/exe"), JavaCheck::readHeap);
    }

    /** @param executable a link to the running program */
    JavaCheck(String skepVersion, Path executable, Supplier<Heap> heap) {
        this.skepVersion = skepVersion;
        this.executable = executable;
        this.heap = heap;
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
        Heap current = heap.get();
        if (current.hasSerialCollector() && current.usedMebibytes() > MAX_SERIAL_MEBIBYTES) {
            findings.add(Finding.warning(
                    "the heap has grown to " + current.usedMebibytes() + " MiB, too much for the serial collector",
                    "Its pauses can cause elections, and make workers connect again.",
                    "Run \"systemctl restart skepd\", which selects G1. Restart one manager at a time."));
        }
        long percent = current.usedMebibytes() * 100 / current.maxMebibytes();
        if (percent >= MAX_HEAP_PERCENT) {
            findings.add(Finding.warning(
                    "the heap is " + percent + "% full after a garbage collection",
                    "The daemon is slow, and exits if the heap is full.",
                    "Raise -Xmx in SKEPD_OPTS, and run \"systemctl restart skepd\"."));
        }
        return findings;
    }

    private static Heap readHeap() {
        long used = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
        boolean isSerial = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(collector -> collector.getName().equals("MarkSweepCompact"));
        return new Heap(used >> 20, Runtime.getRuntime().maxMemory() >> 20, isSerial);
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
