package org.skep.access.audit;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.node.NodeConfig;
import org.skep.template.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes {@code log/audit.log}: one JSON object per line, readable only by the owner, and rotated by size. */
@Component
public final class AuditLog implements Audit {

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final long MAX_FILE_SIZE = 10L << 20;
    private static final int MAX_ROTATED_FILES = 5;

    private final Path file;
    private final Clock clock;
    private final long maxFileSize;
    private boolean lastWriteFailed;
    /** A stream instead of a FileChannel, because interrupting a writing thread would close a channel. */
    private OutputStream out;
    /** The size of the file after the last write. A different size means that the file was replaced. */
    private long expectedSize;

    @Activate
    public AuditLog(@Reference NodeConfig config) {
        this(config.stateDir().resolve("log").resolve("audit.log"), Clock.systemUTC(), MAX_FILE_SIZE);
    }

    AuditLog(Path file, Clock clock, long maxFileSize) {
        this.file = file;
        this.clock = clock;
        this.maxFileSize = maxFileSize;
    }

    @Override
    public synchronized void record(AuditEvent event) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("time", Instant.now(clock).truncatedTo(ChronoUnit.MILLIS).toString());
        fields.putAll(event.fields());
        byte[] line = (Json.compact(fields) + "\n").getBytes(StandardCharsets.UTF_8);
        try {
            append(line);
            lastWriteFailed = false;
        } catch (IOException e) {
            if (!lastWriteFailed) {
                LOG.error("cannot write {}: {}", file, e.toString());
            }
            lastWriteFailed = true;
        }
    }

    private void append(byte[] line) throws IOException {
        // The length is 0 if the file does not exist.
        long size = file.toFile().length();
        if (size > 0 && size + line.length > maxFileSize) {
            rotate();
            size = 0;
        }
        if (out == null || size != expectedSize) {
            // Reopen the file, because it may have been moved or deleted.
            open();
        }
        out.write(line);
        expectedSize = size + line.length;
    }

    private void open() throws IOException {
        close();
        if (!Files.exists(file)) {
            Files.createDirectories(file.getParent());
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        out = new FileOutputStream(file.toFile(), true);
    }

    @Deactivate
    synchronized void close() throws IOException {
        if (out != null) {
            out.close();
            out = null;
        }
    }

    private void rotate() throws IOException {
        for (int i = MAX_ROTATED_FILES - 1; i > 0; i--) {
            Path older = rotatedFile(i);
            if (Files.exists(older)) {
                Files.move(older, rotatedFile(i + 1), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        Files.move(file, rotatedFile(1), StandardCopyOption.REPLACE_EXISTING);
    }

    private Path rotatedFile(int number) {
        return Path.of(file + "." + number);
    }
}
