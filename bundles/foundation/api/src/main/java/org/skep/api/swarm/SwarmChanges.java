package org.skep.api.swarm;

import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The objects that were created, changed or removed between two views. The sets may also have unchanged objects, and
 * objects outside the view's {@linkplain SwarmView#scope scope}. Most
 * plug-ins receive the changes through a {@link WorkQueue}.
 */
@ProviderType
public interface SwarmChanges {

    /** Identifies a view, without keeping the view's objects in memory. */
    @ProviderType
    interface Position {}

    /** Returns the later view. */
    SwarmView view();

    /** Returns the position of the later view. */
    Position position();

    /**
     * Whether the sets have all existing objects instead of the changes, and lack the removed objects. That is the case
     * without an earlier view, if that view is too old, and after a change of a setting or of the restore mode.
     */
    boolean complete();

    Set<String> serviceIds();

    Set<String> serviceNames();

    /** Returns the IDs of the services whose tasks have changed. */
    Set<String> serviceIdsOfTasks();

    Set<String> nodeIds();

    Set<String> volumeNames();

    /** Returns the names as they are stored. {@link SwarmView#secret} also finds a name in another case. */
    Set<String> secretNames();

    /** Returns the names of the stacks whose releases have changed. */
    Set<String> stackNames();

    Set<String> resourceNames(ResourceType<?> type);
}
