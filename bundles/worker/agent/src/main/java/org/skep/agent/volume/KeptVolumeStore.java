package org.skep.agent.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.file.DurableFile;
import org.skep.protocol.worker.KeptVolumeFile;
import org.skep.protocol.worker.KeptVolumeFile.Entry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the list of the volumes that exist only on this node. The list outlasts tasks, and the node's membership in a
 * swarm. An error is only logged, because a volume that is not listed stays in the engine. Thread-safe.
 */
public final class KeptVolumeStore {
    private static final Logger LOG = LoggerFactory.getLogger(KeptVolumeStore.class);

    private final Path file;
    private final Runnable onChange;
    private final Map<String, Entry> entries = new LinkedHashMap<>();

    /** @param onChange must not block */
    public KeptVolumeStore(Path stateDir, Runnable onChange) {
        this.file = stateDir.resolve("kept-volumes");
        this.onChange = onChange;
        try {
            KeptVolumeFile.parseFrom(Files.readAllBytes(file))
                    .getEntriesList()
                    .forEach(entry -> entries.put(entry.getVolume().getName(), entry));
        } catch (NoSuchFileException e) {
            LOG.debug("{} does not exist yet", file);
        } catch (IOException e) {
            LOG.warn("cannot read the list of old copies in {}: {}", file, e.toString());
        }
    }

    /** Returns the entries, oldest first. */
    public synchronized List<Entry> all() {
        return List.copyOf(entries.values());
    }

    public synchronized Optional<Entry> find(String name) {
        return Optional.ofNullable(entries.get(name));
    }

    public synchronized void put(Entry entry) {
        if (!entry.equals(entries.put(entry.getVolume().getName(), entry))) {
            save();
        }
    }

    public synchronized void remove(String name) {
        if (entries.remove(name) != null) {
            save();
        }
    }

    private void save() {
        // An interrupt would close the file.
        boolean interrupted = Thread.interrupted();
        try {
            DurableFile.write(
                    file,
                    KeptVolumeFile.newBuilder()
                            .addAllEntries(entries.values())
                            .build()
                            .toByteArray());
        } catch (IOException e) {
            LOG.warn("cannot write the list of old copies to {}: {}", file, e.toString());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        onChange.run();
    }
}
