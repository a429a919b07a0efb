package org.skep.plugins.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;
import org.skep.api.node.NodeConfig;
import org.skep.daemon.DisabledBundles;

/** Explains why a bundle or one of its components is not active. */
@Component(service = BundleDiagnostics.class)
public final class BundleDiagnostics {

    private static final String CAUSED_BY = "Caused by: ";
    private static final String CONDITION = "org.osgi.service.condition.Condition";

    private final ServiceComponentRuntime components;
    private final BundleRequirements requirements;
    private final DisabledBundles disabled;

    /** The IDs of the bundles whose start has not returned. The framework reports such a bundle as active. */
    private final Set<Long> starting = ConcurrentHashMap.newKeySet();

    @Activate
    public BundleDiagnostics(
            BundleContext context, @Reference NodeConfig config, @Reference ServiceComponentRuntime components) {
        disabled = DisabledBundles.of(config);
        this.components = components;
        requirements = new BundleRequirements(context.getBundle(0).adapt(FrameworkWiring.class), bundle -> true);
    }

    /** Like {@link #diagnose}, without waiting components. Many components wait for a role that the node does not have. */
    List<String> faults(Bundle bundle) {
        return diagnose(bundle).stream().filter(BundleDiagnostics::isFault).toList();
    }

    /** Returns the lines of {@link #diagnose} that are not faults. */
    List<String> waiting(Bundle bundle) {
        return diagnose(bundle).stream()
                .filter(line -> !isFault(line) && !line.endsWith(" is disabled"))
                .toList();
    }

    /** The component runtime only logs a description that it cannot load. A pattern need not match any description. */
    Optional<String> findUnloadedComponents(Bundle bundle) {
        return Optional.ofNullable(bundle.getHeaders("").get("Service-Component"))
                .filter(header -> !header.isBlank() && !header.contains("*"))
                .filter(header -> components.getComponentDescriptionDTOs(bundle).isEmpty())
                .map(header -> "none of its components can be loaded; see the skepd log");
    }

    boolean hasFailedComponent(Bundle bundle) {
        return components.getComponentDescriptionDTOs(bundle).stream()
                .flatMap(component -> components.getComponentConfigurationDTOs(component).stream())
                .anyMatch(configuration -> configuration.state == ComponentConfigurationDTO.FAILED_ACTIVATION);
    }

    BundleDrivers drivers(Bundle bundle) {
        return new BundleDrivers(bundle, components.getComponentDescriptionDTOs(bundle));
    }

    /** Returns the name of the plug-in, if the swarm has disabled the bundle. */
    Optional<String> findDisabled(String bundle) {
        return Optional.ofNullable(disabled.read().get(bundle));
    }

    void setStarting(Bundle bundle, boolean value) {
        if (value) {
            starting.add(bundle.getBundleId());
        } else {
            starting.remove(bundle.getBundleId());
        }
    }

    /** Removes the lines of components that only wait for another role. */
    List<String> withoutRoleWaits(List<String> lines) {
        Set<String> waiting = new RoleWaits(components).componentNames();
        return lines.stream()
                .filter(line -> isFault(line) || !waiting.contains(line.split(" ", 2)[0]))
                .toList();
    }

    static boolean isFault(String line) {
        return !line.matches("\\S+ is (waiting for .*|disabled)");
    }

    /** Returns one line per problem. */
    List<String> diagnose(Bundle bundle) {
        return BundleStates.unlessUninstalled(bundle, this::findProblems).orElse(List.of());
    }

    private List<String> findProblems(Bundle bundle) {
        List<String> lines = new ArrayList<>();
        String state = BundleStates.of(bundle);
        if (starting.contains(bundle.getBundleId())) {
            return List.of(bundle.getSymbolicName() + " is still starting");
        }
        if (BundleStates.isStopped(bundle)
                && findDisabled(bundle.getSymbolicName()).isPresent()) {
            return List.of(bundle.getSymbolicName() + " is disabled");
        }
        if (bundle.getState() == Bundle.INSTALLED) {
            List<String> missing = requirements.missing(bundle);
            lines.add(bundle.getSymbolicName()
                    + (missing.isEmpty()
                            ? " is stopped"
                            : " is not resolved: no bundle provides " + String.join("; ", missing)));
        } else if (bundle.getState() == Bundle.RESOLVED && !isFragment(bundle)) {
            lines.add(bundle.getSymbolicName()
                    + (PluginStarter.isPending(bundle) ? " has not started; see the skepd log" : " is stopped"));
        } else if (BundleStates.isChanging(bundle)) {
            lines.add(bundle.getSymbolicName() + " is still " + state);
        }
        for (ComponentDescriptionDTO component : components.getComponentDescriptionDTOs(bundle)) {
            lines.addAll(diagnose(component));
        }
        return lines;
    }

    private List<String> diagnose(ComponentDescriptionDTO component) {
        Collection<ComponentConfigurationDTO> configurations = components.getComponentConfigurationDTOs(component);
        List<String> lines = new ArrayList<>();
        boolean enabled = components.isComponentEnabled(component);
        // A component that starts disabled is optional: its bundle enables the component if necessary.
        if (configurations.isEmpty() && (enabled || component.defaultEnabled)) {
            lines.add(component.name + (enabled ? " is waiting for its configuration" : " is disabled"));
        }
        for (ComponentConfigurationDTO configuration : configurations) {
            String reason = explain(component, configuration);
            if (!reason.isEmpty()) {
                lines.add(component.name + " " + reason);
            }
        }
        return lines;
    }

    private static String explain(ComponentDescriptionDTO component, ComponentConfigurationDTO configuration) {
        return switch (configuration.state) {
            case ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION -> "is waiting for its configuration";
            case ComponentConfigurationDTO.UNSATISFIED_REFERENCE ->
                "is waiting for " + missing(component, configuration);
            case ComponentConfigurationDTO.FAILED_ACTIVATION -> "failed to start: " + cause(configuration.failure);
            default -> "";
        };
    }

    private static String missing(ComponentDescriptionDTO component, ComponentConfigurationDTO configuration) {
        List<String> missing = new ArrayList<>();
        for (UnsatisfiedReferenceDTO unsatisfied : configuration.unsatisfiedReferences) {
            missing.add(describe(component, unsatisfied));
        }
        return missing.isEmpty() ? "an unknown dependency" : String.join(", ", missing);
    }

    private static String describe(ComponentDescriptionDTO component, UnsatisfiedReferenceDTO unsatisfied) {
        String service = "";
        for (ReferenceDTO reference : component.references) {
            if (reference.name.equals(unsatisfied.name)) {
                service = reference.interfaceName;
            }
        }
        String target = unsatisfied.target == null ? "" : unsatisfied.target;
        if (service.equals(CONDITION)) {
            return "the condition " + target.replaceAll("^\\(osgi\\.condition\\.id=|\\)$", "");
        }
        return "a service " + service + (target.isEmpty() ? "" : " with " + target);
    }

    private static boolean isFragment(Bundle bundle) {
        return (bundle.adapt(BundleRevision.class).getTypes() & BundleRevision.TYPE_FRAGMENT) != 0;
    }

    /** Returns the first exception of a stack trace that is not a wrapper of the JVM. */
    private static String cause(String failure) {
        List<String> lines = failure == null ? List.of() : failure.lines().toList();
        return Stream.concat(
                        lines.stream().limit(1),
                        lines.stream()
                                .filter(line -> line.startsWith(CAUSED_BY))
                                .map(line -> line.substring(CAUSED_BY.length())))
                .filter(line -> !line.matches(
                        "java\\.lang\\.(reflect\\.InvocationTargetException|ExceptionInInitializerError)"))
                .findFirst()
                .orElse("see the skepd log");
    }
}
