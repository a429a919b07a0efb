package org.skep.control.server.validation;

import org.skep.control.support.ControlErrors;
import org.skep.protocol.ConfigReference;
import org.skep.protocol.ContainerSpec;

/** Rejects container settings that no runtime driver supports, so that they are not silently ignored. */
final class UnsupportedFields {

    private UnsupportedFields() {}

    static void check(ContainerSpec container) {
        if (!container.getPullOptions().getRegistryAuth().isEmpty()) {
            throw ControlErrors.notSupported(
                    "a registry login in a service",
                    "run \"login\", then create the service with --with-registry-auth");
        }
        if (container.getConfigsList().stream().anyMatch(ConfigReference::hasRuntime)) {
            throw ControlErrors.notSupported("a config with a runtime target", "");
        }
    }
}
