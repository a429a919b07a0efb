package org.skep.plugins.internal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.skep.api.SkepException;
import org.skep.api.swarm.DisableListener;
import org.skep.daemon.DisabledBundles;
import org.skep.plugins.Plugins;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops and starts the bundles of the plug-ins that the swarm disables and enables. */
record PluginSwitch(BundleContext context, BundleInstaller installer, DisabledBundles disabled) {

    private static final Logger LOG = LoggerFactory.getLogger(PluginSwitch.class);

    /** @see SwarmBundles#disable */
    Map<String, String> disable(Map<String, String> names) throws InterruptedException {
        Map<String, String> all = new HashMap<>(disabled.read());
        all.putAll(names);
        disabled.write(all);
        Map<String, String> errors = new TreeMap<>();
        List<Bundle> bundles = new ArrayList<>(inStartOrder(names.keySet()));
        Collections.reverse(bundles);
        for (Bundle bundle : bundles) {
            if (!BundleStates.isStopped(bundle) || PluginStarter.isPending(bundle)) {
                try {
                    notifyListeners(bundle);
                    installer.stop(bundle, Plugins.START_TIMEOUT);
                    LOG.info("Disabled {}", bundle.getSymbolicName());
                } catch (SkepException e) {
                    errors.put(bundle.getSymbolicName(), e.line());
                }
            }
        }
        return errors;
    }

    private void notifyListeners(Bundle bundle) {
        for (ServiceReference<?> service : BundleDrivers.services(bundle)) {
            if (List.of((String[]) service.getProperty(Constants.OBJECTCLASS))
                    .contains(DisableListener.class.getName())) {
                installer.call(bundle, "cannot be disabled", () -> {
                    if (context.getService(service) instanceof DisableListener listener) {
                        listener.beforeDisable();
                    }
                });
            }
        }
    }

    /** @see SwarmBundles#enableExcept */
    Map<String, String> enableExcept(Set<String> kept) throws InterruptedException {
        Map<String, String> remaining = new HashMap<>(disabled.read());
        Set<String> enabled = new HashSet<>(remaining.keySet());
        enabled.removeAll(kept);
        Map<String, String> errors = new TreeMap<>();
        for (Bundle bundle : inStartOrder(enabled)) {
            try {
                PluginStarter.setPending(bundle);
                installer.start(bundle, Plugins.START_TIMEOUT);
                LOG.info("Enabled {}", bundle.getSymbolicName());
            } catch (SkepException e) {
                LOG.warn(e.line());
                // PluginStarter retries an installed plug-in, whose own status has the error.
                if (!BundleInstaller.isPlugin(bundle)) {
                    errors.put(bundle.getSymbolicName(), e.line());
                }
            }
        }
        enabled.removeAll(errors.keySet());
        remaining.keySet().removeAll(enabled);
        disabled.write(remaining);
        return errors;
    }

    private List<Bundle> inStartOrder(Set<String> names) throws InterruptedException {
        if (!names.isEmpty()) {
            installer.awaitFrameworkStart();
        }
        return names.stream()
                .flatMap(name -> installer.find(name).stream())
                .filter(bundle -> bundle.getHeaders("").get(Constants.FRAGMENT_HOST) == null)
                .sorted()
                .toList();
    }
}
