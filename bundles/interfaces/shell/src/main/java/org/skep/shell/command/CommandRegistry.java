package org.skep.shell.command;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.ComponentConstants;
import org.osgi.service.component.ComponentServiceObjects;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferenceScope;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.skep.api.command.Candidates;
import org.skep.api.command.CommandName;
import org.skep.api.command.Role;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StatusSource;
import org.skep.control.access.Permission;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the {@link ShellCommand} and {@link Candidates} services that bundles register (OSGi whiteboard). */
@Component
public final class CommandRegistry implements CommandProvider {

    private static final Logger LOG = LoggerFactory.getLogger(CommandRegistry.class);

    static final String NAME_PROPERTY = "skep.command.name";

    private final BundleContext context;
    private final ServiceComponentRuntime components;
    private final Map<ServiceReference<ShellCommand>, PooledCommand> commands = new ConcurrentSkipListMap<>();
    private final Map<String, ComponentServiceObjects<Candidates>> candidates = new ConcurrentHashMap<>();
    private volatile List<CommandEntry> entries = List.of();

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    private volatile List<StatusSource> statusSources = List.of();

    @Activate
    public CommandRegistry(BundleContext context, @Reference ServiceComponentRuntime components) {
        this.context = context;
        this.components = components;
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            scope = ReferenceScope.PROTOTYPE,
            unbind = "removeCommand")
    void addCommand(ComponentServiceObjects<ShellCommand> objects) {
        ServiceReference<ShellCommand> reference = objects.getServiceReference();
        List<String> names = toStringList(reference.getProperty(NAME_PROPERTY));
        Role role = role(reference);
        if (names.isEmpty()) {
            LOG.warn("{} has no @{} and cannot be called", describe(reference), CommandName.class.getSimpleName());
            return;
        }
        if (!Constants.SCOPE_PROTOTYPE.equals(reference.getProperty(Constants.SERVICE_SCOPE))) {
            LOG.warn("{} is not prototype-scoped: all invocations share one instance", describe(reference));
        }
        boolean stackScoped = Boolean.TRUE.equals(reference.getProperty("skep.stack.scoped"));
        commands.put(reference, new PooledCommand(names, role, stackScoped, objects, this::candidates));
        rebuildEntries();
    }

    void removeCommand(ComponentServiceObjects<ShellCommand> objects) {
        PooledCommand removed = commands.remove(objects.getServiceReference());
        rebuildEntries();
        if (removed != null) {
            removed.close();
        }
    }

    private synchronized void rebuildEntries() {
        // If two services have the same name, the last in OSGi order wins: highest ranking, then oldest.
        Map<String, CommandEntry> byName = new LinkedHashMap<>();
        commands.values().forEach(service -> byName.put(service.name(), service));
        entries = List.copyOf(byName.values());
    }

    /** Completion services are not instantiated until the user presses Tab. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            unbind = "removeCandidates")
    void addCandidates(ComponentServiceObjects<Candidates> objects) {
        candidates.put(className(objects), objects);
    }

    void removeCandidates(ComponentServiceObjects<Candidates> objects) {
        candidates.remove(className(objects), objects);
    }

    /** Returns the component name, which Declarative Services sets to the class name by default. */
    private static String className(ComponentServiceObjects<Candidates> objects) {
        return String.valueOf(objects.getServiceReference().getProperty(ComponentConstants.COMPONENT_NAME));
    }

    @Override
    public List<StatusSource> statusSources() {
        return statusSources;
    }

    @Override
    public List<CommandEntry> entries() {
        return entries;
    }

    @Override
    public List<? extends CommandEntry> unavailableEntries() {
        Set<String> available = entries.stream().map(CommandEntry::name).collect(Collectors.toSet());
        List<CommandEntry> unavailable = new ArrayList<>(StoppedComponent.all(context));
        for (ComponentDescriptionDTO component : components.getComponentDescriptionDTOs()) {
            List<String> names = toStringList(component.properties.get(NAME_PROPERTY));
            if (!names.isEmpty() && !available.contains(names.get(0))) {
                unavailable.add(new UnsatisfiedCommand(names));
            }
        }
        return unavailable;
    }

    private record UnsatisfiedCommand(List<String> names) implements CommandEntry {
        @Override
        public Role role() {
            return Role.VIEWER;
        }

        @Override
        public boolean stackScoped() {
            return true;
        }

        @Override
        public Lease open() {
            throw PooledCommand.unavailable(name());
        }
    }

    @Override
    public List<String> candidates(Class<?> type) {
        ComponentServiceObjects<Candidates> objects = candidates.get(type.getName());
        Candidates service = objects == null ? null : objects.getService();
        if (service == null) {
            return List.of();
        }
        try {
            List<String> values = new ArrayList<>();
            service.forEach(values::add);
            return values;
        } finally {
            objects.ungetService(service);
        }
    }

    private static List<String> toStringList(Object property) {
        if (property instanceof String one) {
            return List.of(one);
        }
        return property instanceof String[] several ? List.of(several) : List.of();
    }

    /**
     * Returns the role that a command requires. Skep's own commands declare a permission ({@code skep.needs}), and
     * commands of plug-ins declare a role ({@code skep.requires}).
     */
    private static Role role(ServiceReference<?> command) {
        try {
            if (command.getProperty("skep.needs") instanceof String permission) {
                return Permission.valueOf(permission).role();
            }
            return command.getProperty("skep.requires") instanceof String name ? Role.valueOf(name) : Role.ADMIN;
        } catch (IllegalArgumentException e) {
            LOG.warn("only an admin may run {}: {}", describe(command), e.getMessage());
            return Role.ADMIN;
        }
    }

    private static String describe(ServiceReference<?> reference) {
        return "command " + reference.getProperty(ComponentConstants.COMPONENT_NAME);
    }
}
