package org.skep.doctor;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.swarm.NodeQueries.Responses;
import org.skep.doctor.CheckRunner.Result;
import org.skep.doctor.HostChecks.Part;
import org.skep.doctor.HostChecks.Report;
import org.skep.doctor.HostChecks.Request;
import org.skep.doctor.Hosts.Host;

/** Builds the archive of {@code doctor --archive}, with a directory for each node. */
@Component(service = BugReport.class)
public final class BugReport {

    private static final int LOG_LINES = 10_000;
    private static final int MAX_LOG_CHARACTERS = 4_000_000;

    /** Limits the memory for responses. */
    private static final int NODES_PER_QUERY = 8;

    private final Hosts hosts;
    private final HostChecks hostChecks;
    private final DaemonLog log;

    @Activate
    public BugReport(@Reference Hosts hosts, @Reference HostChecks hostChecks, @Reference DaemonLog log) {
        this.hosts = hosts;
        this.hostChecks = hostChecks;
        this.log = log;
    }

    /** @param warnings receives a line for each node whose files are missing */
    byte[] create(List<Host> nodes, List<Result> results, Consumer<String> warnings) throws InterruptedException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(new GZIPOutputStream(bytes), "UTF-8")) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            add(tar, "findings.txt", text(results));
            for (int i = 0; i < nodes.size(); i += NODES_PER_QUERY) {
                List<Host> batch = nodes.subList(i, Math.min(nodes.size(), i + NODES_PER_QUERY));
                Responses<Report> reports = hosts.send(batch, hostChecks, new Request(Part.FILES));
                for (Host host : batch) {
                    Map<String, String> files = files(host, reports, warnings);
                    files.put(
                            "findings.txt",
                            text(results.stream()
                                    .filter(result -> result.finding().node().equals(Optional.of(host.name())))
                                    .toList()));
                    boolean unique = nodes.stream()
                            .noneMatch(
                                    other -> !other.equals(host) && other.name().equals(host.name()));
                    String directory = fileName(unique ? host.name() : host.name() + "-" + host.id());
                    for (Map.Entry<String, String> file : files.entrySet()) {
                        add(tar, directory + "/" + fileName(file.getKey()), file.getValue());
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private Map<String, String> files(Host host, Responses<Report> reports, Consumer<String> warnings)
            throws InterruptedException {
        Map<String, String> files = new TreeMap<>();
        String error = reports.errors().get(host.id());
        if (error == null) {
            files.putAll(reports.values().get(host.id()).files());
            try {
                files.put("skepd.log", readLog(host));
            } catch (SkepException e) {
                error = e.getMessage();
            }
        }
        if (error != null) {
            files.put("error.txt", error + "\n");
            warnings.accept("WARNING! The archive lacks files of node " + host.name() + ": " + error);
        }
        return files;
    }

    private String readLog(Host host) throws InterruptedException {
        StringBuilder text = new StringBuilder();
        DaemonLog.Request request = DaemonLog.Request.first(Instant.EPOCH, LOG_LINES);
        DaemonLog.Chunk chunk;
        do {
            chunk = hosts.call(host, log, request);
            text.append(chunk.text()).delete(0, Math.max(0, text.length() - MAX_LOG_CHARACTERS));
            request = request.after(chunk);
        } while (chunk.more());
        return text.toString();
    }

    /** Nodes choose these names, so a name must not lead out of its directory. */
    private static String fileName(String name) {
        return name.replaceAll("^\\.|[^A-Za-z0-9_.-]", "_");
    }

    private static String text(List<Result> results) {
        return String.join("\n", FindingText.lines(results));
    }

    private static void add(TarArchiveOutputStream tar, String name, String text) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        TarArchiveEntry entry = new TarArchiveEntry("skep-doctor/" + name);
        entry.setSize(content.length);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
    }
}
