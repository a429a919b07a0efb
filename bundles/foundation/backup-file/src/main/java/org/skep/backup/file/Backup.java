package org.skep.backup.file;

import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Cluster;
import org.skep.protocol.HostPaths;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.store.ObjectChange;
import org.skep.store.View;
import org.skep.store.inventory.Inventory;

/**
 * A snapshot of the swarm's state, including its secrets and the CA's private key.
 *
 * @param madeAt the time at which the backup was taken
 * @param madeBy the host name of the node that took the backup
 * @param version the Skep version of that node
 * @param objects a read-only view of all store objects
 */
public record Backup(Instant madeAt, String madeBy, String version, View objects) {

    /** @param creations one create change for each object */
    public static Backup of(Instant madeAt, String madeBy, String version, Iterable<ObjectChange> creations) {
        return new Backup(madeAt, madeBy, version, Inventory.view(creations));
    }

    /** @throws IllegalStateException if the backup has no cluster object */
    public Cluster cluster() {
        return objects.cluster().orElseThrow(() -> new IllegalStateException("the backup has no cluster object"));
    }

    /** Counts the objects, such as {@code 2 nodes, 3 services, 1 secret}. */
    public String summary() {
        // Count only first versions, because each later version of a secret or config is stored as a separate object.
        // The field "first" refers to the first version, and is empty in the first version itself.
        int secrets = (int) objects.secrets().all().stream()
                .filter(secret -> secret.getContentVersion().getFirst().isEmpty() && !secret.getInternal())
                .count();
        int configs = (int) objects.configs().all().stream()
                .filter(config -> config.getContentVersion().getFirst().isEmpty())
                .count();
        int resources = (int) objects.pluginResources().all().stream()
                .filter(resource -> !PluginResources.isEvents(resource))
                .count();
        return Stream.of(
                        Map.entry("node", objects.nodes().size()),
                        Map.entry("service", objects.services().size()),
                        Map.entry("network", objects.networks().size()),
                        Map.entry("volume", (int) objects.volumes().all().stream()
                                .filter(HostPaths::isVolume)
                                .count()),
                        Map.entry("secret", secrets),
                        Map.entry("config", configs),
                        Map.entry("plugin resource", resources))
                .filter(count -> count.getValue() > 0)
                .map(count -> count.getValue() + " " + count.getKey() + (count.getValue() == 1 ? "" : "s"))
                .collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return "Backup[" + madeAt + ", " + madeBy + "]";
    }
}
