package org.skep.plugins.internal;

import java.util.Optional;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;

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

    static boolean isRunning(Bundle bundle) {
        return bundle.getState() == Bundle.ACTIVE || bundle.getState() == Bundle.STARTING;
    }

    static boolean isStopped(Bundle bundle) {
        return bundle.getState() == Bundle.INSTALLED || bundle.getState() == Bundle.RESOLVED;
    }

    /** Returns empty if another thread uninstalls the bundle meanwhile. Such a bundle has no start level or revision. */
    static <T> Optional<T> unlessUninstalled(Bundle bundle, Function<Bundle, T> reader) {
        try {
            return Optional.of(reader.apply(bundle));
        } catch (RuntimeException e) {
            if (bundle.getState() == Bundle.UNINSTALLED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Whether the bundle's activator runs. A lazy bundle has the state STARTING until its first use. */
    static boolean isChanging(Bundle bundle) {
        return bundle.getState() == Bundle.STOPPING
                || (bundle.getState() == Bundle.STARTING
                        && bundle.getHeaders("").get(Constants.BUNDLE_ACTIVATIONPOLICY) == null);
    }
}
