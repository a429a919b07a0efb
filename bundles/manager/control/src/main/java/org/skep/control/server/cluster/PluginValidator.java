package org.skep.control.server.cluster;

import java.util.List;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.validation.NameValidator;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ErrorValues;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.plugin.SwarmPlugin;

/** Validates a new or updated plug-in against the installed plug-ins. */
public final class PluginValidator {

    /** The number is limited because every node reports the status of every plug-in. */
    private static final int MAX_PLUGINS = 50;

    private PluginValidator() {}

    /** @param requested has the ID of the plug-in to replace, or no ID if it is new */
    public static void check(List<SwarmPlugin> installed, SwarmPlugin requested) {
        if (requested.getId().isEmpty()) {
            checkNew(installed, requested);
            return;
        }
        SwarmPlugin current = find(installed, requested.getId());
        if (!current.getBundle().equals(requested.getBundle())) {
            throw SkepException.user(
                    "BUNDLE_OTHER",
                    "plugin " + current.getName() + " is " + current.getBundle() + ", not "
                            + ErrorValues.sanitize(requested.getBundle()),
                    "use \"plugin install\" for a different bundle");
        }
    }

    private static void checkNew(List<SwarmPlugin> installed, SwarmPlugin requested) {
        NameValidator.checkFileLike("plugin", requested.getName());
        for (SwarmPlugin other : installed) {
            if (other.getName().equals(requested.getName())) {
                throw SkepException.state(
                        ErrorCodes.NAME_CONFLICT,
                        ControlErrors.nameConflict("plugin", requested.getName())
                                .getMessage(),
                        "\"plugin update " + other.getName()
                                + " FILE\" installs another version; for a different plugin, use --name");
            }
            if (other.getBundle().equals(requested.getBundle())) {
                throw SkepException.state(
                        ErrorCodes.NAME_CONFLICT,
                        "plugin " + other.getName() + " already provides the bundle "
                                + ErrorValues.sanitize(requested.getBundle()),
                        "\"plugin update " + other.getName() + "\" installs another version");
            }
        }
        if (installed.size() >= MAX_PLUGINS) {
            throw SkepException.state(
                    "TOO_MANY", "the swarm has " + installed.size() + " plugins, which is the maximum", "");
        }
    }

    /** @param reference a name, an ID, or a unique prefix of an ID */
    public static SwarmPlugin find(List<SwarmPlugin> installed, String reference) {
        return findIfPresent(installed, reference)
                .orElseGet(() -> ReferenceResolver.unique("plugin", reference, List.<SwarmPlugin>of()));
    }

    /** Like {@link #find}, but fails only for an ambiguous prefix. */
    public static Optional<SwarmPlugin> findIfPresent(List<SwarmPlugin> installed, String reference) {
        return installed.stream()
                .filter(plugin ->
                        plugin.getName().equals(reference) || plugin.getId().equals(reference))
                .findFirst()
                .or(() -> Optional.of(installed.stream()
                                .filter(plugin ->
                                        !reference.isEmpty() && plugin.getId().startsWith(reference))
                                .toList())
                        .filter(matches -> !matches.isEmpty())
                        .map(matches -> ReferenceResolver.unique("plugin", reference, matches)));
    }
}
