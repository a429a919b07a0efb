package org.skep.history;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.monitor.History;
import org.skep.api.monitor.Series;
import org.skep.api.monitor.SeriesKey;
import org.skep.api.node.Departure;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's series and their file. A worker has no series. */
@Component(service = {History.class, Departure.class, LocalHistory.class})
public final class LocalHistory implements History, Departure {

    private static final Logger LOG = LoggerFactory.getLogger(LocalHistory.class);

    private final SeriesStore store;
    private final Path file;
    private boolean departed;

    @Activate
    public LocalHistory(@Reference NodeConfig config, @Reference SwarmMembership membership) {
        this(config.stateDir(), InstantSource.system());
    }

    LocalHistory(Path stateDir, InstantSource clock) {
        store = new SeriesStore(clock);
        // The name has the version of the format.
        file = stateDir.resolve("series-1.gz");
        load();
    }

    SeriesStore store() {
        return store;
    }

    @Override
    public Series read(SeriesKey key, Duration range) {
        return store.read(key, range);
    }

    @Override
    public List<SeriesKey> keys(String kind, String subject) {
        return store.keys(kind, subject);
    }

    private void load() {
        if (!Files.exists(file)) {
            return;
        }
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            store.merge(in.readAllBytes());
        } catch (IOException e) {
            LOG.warn("Cannot read {}, so only the other managers' history remains: {}", file, IoReasons.of(e));
        }
    }

    synchronized void save() {
        if (departed) {
            return;
        }
        try {
            ByteArrayOutputStream compressed = new ByteArrayOutputStream();
            try (OutputStream out = new GZIPOutputStream(compressed)) {
                Optional<SeriesKey> after = Optional.empty();
                do {
                    SeriesStore.Page page = store.export(Instant.EPOCH, after, HistoryCopy.PAGE_BYTES);
                    out.write(page.data());
                    after = page.last();
                } while (after.isPresent());
            }
            DurableFile.write(file, compressed.toByteArray());
        } catch (IOException e) {
            LOG.warn("Cannot save the history to {}: {}", file, IoReasons.of(e));
        }
    }

    @Override
    public synchronized void depart() {
        departed = true;
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + file, e);
        }
    }
}
