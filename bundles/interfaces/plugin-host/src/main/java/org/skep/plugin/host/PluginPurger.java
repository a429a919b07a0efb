package org.skep.plugin.host;

import java.util.List;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ManagerStore;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.extension.PluginResource;
import org.skep.store.Kind;
import org.skep.store.View;

/** Deletes the resources and settings of a plug-in that has been removed. */
record PluginPurger(ManagerStore store, ExtensionRegistry registry) {

    /** @param owner the symbolic name of the plug-in */
    void purge(String owner) {
        store.update(tx -> {
            checkRemoved(tx, owner);
            List<String> ids = tx.pluginResources().all().stream()
                    .filter(resource -> resource.getOwner().equals(owner))
                    .map(PluginResource::getId)
                    .toList();
            if (ids.isEmpty()) {
                throw noData(tx, owner);
            }
            ids.forEach(id -> tx.delete(Kind.PLUGIN_RESOURCE, id));
            return null;
        });
    }

    /** A running plug-in could repeat an action whose record is deleted, or create its resources again. */
    private void checkRemoved(View view, String owner) {
        boolean installed = view.cluster().stream()
                .flatMap(cluster -> cluster.getPluginsList().stream())
                .anyMatch(plugin -> plugin.getBundle().equals(owner));
        if (installed || registry.hasServices(owner)) {
            throw SkepException.state(
                    ErrorCodes.IN_USE,
                    "cannot delete the data of plugin " + owner + ": the plugin is "
                            + (installed ? "installed" : "running on the leader"),
                    installed ? "use \"plugin rm\" first" : "try again when the bundle has stopped on the leader");
        }
    }

    private static SkepException noData(View view, String owner) {
        String owners = view.pluginResources().all().stream()
                .map(PluginResource::getOwner)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        return SkepException.state(
                ErrorCodes.NOT_FOUND,
                "no data is stored for the bundle " + ErrorValues.sanitize(owner),
                owners.isEmpty() ? "" : "these bundles have data: " + owners);
    }
}
