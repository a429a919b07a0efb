package org.skep.daemon;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.node.NodeConfig;

/**
 * This node's copy of the swarm's disabled plug-ins, so that the daemon does not start them before it has reached a
 * manager.
 *
 * @param directory {@code bundles} in the state directory
 */
public record DisabledBundles(Path directory) {

    public static DisabledBundles of(NodeConfig config) {
        return new DisabledBundles(config.stateDir().resolve("bundles"));
    }

    /** Returns the names of the plug-ins, by symbolic name. */
    public Map<String, String> read() {
        Properties stored = new Properties();
        try (InputStream in = Files.newInputStream(file())) {
            stored.load(in);
        } catch (NoSuchFileException e) {
            return Map.of();
        } catch (IOException e) {
            throw SkepException.resource("BUNDLE_UNREADABLE", "cannot read " + file() + ": " + IoReasons.of(e), "", e);
        }
        return stored.stringPropertyNames().stream().collect(Collectors.toMap(name -> name, stored::getProperty));
    }

    public void write(Map<String, String> names) {
        if (names.equals(read())) {
            return;
        }
        Properties stored = new Properties();
        stored.putAll(names);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try {
            stored.store(content, null);
            Files.createDirectories(directory);
            DurableFile.write(file(), content.toByteArray());
        } catch (IOException e) {
            throw SkepException.resource("BUNDLE_NOT_SAVED", "cannot write " + file() + ": " + IoReasons.of(e), "", e);
        }
    }

    /** Returns the error for an operation that requires a disabled plug-in. */
    public static SkepException error(String failure, String plugin) {
        return SkepException.state(
                ErrorCodes.BUNDLE_STOPPED,
                failure + ": the plugin " + plugin + " is disabled",
                "run \"plugin enable " + plugin + "\"");
    }

    private Path file() {
        return directory.resolve("disabled.properties");
    }
}
