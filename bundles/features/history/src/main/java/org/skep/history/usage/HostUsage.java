package org.skep.history.usage;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.node.NodeConfig;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;

/** Reports the resource usage of this node's host. */
@Component
public final class HostUsage implements NodeQueryHandler<HostUsage.Request, HostUsage.Response> {

    static final NodeQuery<Request, Response> QUERY = new NodeQuery<>("host", Request.class, Response.class);

    // Columns of the first line of /proc/stat. The later columns, for guests, are included in the earlier columns.
    private static final int IDLE = 3;
    private static final int IO_WAIT = 4;
    private static final int COLUMNS = 8;

    private final Path stateDir;

    /** The query has no arguments. */
    public record Request() {}

    /**
     * @param busyTicks the CPU time since the host started
     * @param diskPercent how full the file system of the state directory is, as {@code df} reports
     */
    public record Response(long busyTicks, long totalTicks, long memoryBytes, double diskPercent) {}

    @Activate
    public HostUsage(@Reference NodeConfig config) {
        this(config.stateDir());
    }

    HostUsage(Path stateDir) {
        this.stateDir = stateDir;
    }

    @Override
    public NodeQuery<Request, Response> query() {
        return QUERY;
    }

    @Override
    public Response handle(Request request) throws IOException {
        long[] ticks = numbers("/proc/stat", "cpu");
        long total = Arrays.stream(ticks, 0, COLUMNS).sum();
        long memoryKib = numbers("/proc/meminfo", "MemTotal:")[0] - numbers("/proc/meminfo", "MemAvailable:")[0];
        FileStore disk = Files.getFileStore(stateDir);
        double used = (double) (disk.getTotalSpace() - disk.getUnallocatedSpace());
        return new Response(
                total - ticks[IDLE] - ticks[IO_WAIT],
                total,
                memoryKib << 10,
                100 * used / (used + disk.getUsableSpace()));
    }

    /** Returns the numbers in the line that starts with a label. */
    private static long[] numbers(String file, String label) throws IOException {
        try (Stream<String> lines = Files.lines(Path.of(file))) {
            String line = lines.filter(candidate -> candidate.startsWith(label + " "))
                    .findFirst()
                    .orElseThrow(() -> new IOException(file + " has no line " + label));
            return Stream.of(line.split("[^0-9]+"))
                    .skip(1)
                    .mapToLong(Long::parseLong)
                    .toArray();
        }
    }
}
