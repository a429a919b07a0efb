package org.skep.plugins.internal;

import org.osgi.framework.Bundle;

/** Converts OSGi bundle state constants to names. */
final class BundleStates {

    private BundleStates() {}

    static String of(Bundle bundle) {
        return switch (bundle.getState()) {
            case Bundle.INSTALLED -> "installed";
            case Bundle.RESOLVED -> "resolved";
            case Bundle.STARTING -> "starting";
            case Bundle.STOPPING -> "stopping";
            case Bundle.ACTIVE -> "active";
            default -> "uninstalled";
        };
    }
}
