package org.skep.control.server.service;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.service.component.ComponentServiceObjects;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.api.swarm.SecretReferences;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceOption;
import org.skep.control.plugin.PluginService;
import org.skep.control.plugin.PluginServices;
import org.skep.control.plugin.ServiceOptions;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.control.server.authz.HostAccessPolicy;
import org.skep.control.support.DynamicReference;
import org.skep.protocol.Annotations;
import org.skep.protocol.LabelPorts;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskPorts;
import org.skep.protocol.control.Explanation;
import org.skep.protocol.plugin.DisabledPlugin;
import org.skep.rules.DisabledPlugins;
import org.skep.store.Store;
import org.skep.store.View;

/** Calls the {@link ServiceExtension}s of this node. Do not call this class inside a store transaction. */
@Component(service = {ServiceExtensions.class, ServiceOptions.class})
public final class ServiceExtensions implements ServiceOptions {

    /**
     * Longer than the two seconds that the API grants a method, because the first call also activates the plug-in's
     * component, and a timeout rejects a user's change.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_EXPLANATION_LINES = 20;
    private static final int MAX_PORT = 65_535;

    private final PluginServices<ServiceExtension> extensions;
    private final Map<PluginService<ServiceExtension>, Supplier<List<ServiceOption>>> declaredOptions =
            new ConcurrentHashMap<>();

    private final PluginSecrets secrets = new PluginSecrets(new PluginServices<>(TIMEOUT));

    private final DynamicReference<Store> localStore = new DynamicReference<>(() -> {});

    public ServiceExtensions() {
        this(new PluginServices<>(TIMEOUT));
    }

    public ServiceExtensions(PluginServices<ServiceExtension> extensions) {
        this.extensions = extensions;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindExtension(ComponentServiceObjects<ServiceExtension> objects) {
        extensions.bind(objects);
    }

    void unbindExtension(ComponentServiceObjects<ServiceExtension> objects) {
        extensions.unbind(objects);
        declaredOptions.keySet().retainAll(extensions.all());
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindSecretReferences(ComponentServiceObjects<SecretReferences> objects) {
        secrets.plugins().bind(objects);
    }

    void unbindSecretReferences(ComponentServiceObjects<SecretReferences> objects) {
        secrets.plugins().unbind(objects);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    public void bindStore(Store service) {
        localStore.bind(service);
    }

    void unbindStore(Store service) {
        localStore.unbind(service);
    }

    public PluginSecrets secrets() {
        return secrets;
    }

    @Override
    public List<ServiceOption> all() {
        Map<String, ServiceOption> byName = new LinkedHashMap<>();
        for (PluginService<ServiceExtension> extension : extensions.all()) {
            options(extension).forEach(option -> byName.putIfAbsent(option.name(), option));
        }
        disabled().stream()
                .flatMap(plugin -> DisabledPlugins.options(plugin).stream())
                .forEach(option -> byName.putIfAbsent(option.name(), option));
        return List.copyOf(byName.values());
    }

    @Override
    public List<DisabledPlugin> disabled() {
        return localStore
                .get()
                .map(store -> new DisabledPlugins(store.view()).all())
                .orElse(List.of());
    }

    /** Returns the options of one running plug-in. */
    public List<ServiceOption> optionsOf(String bundle) {
        return extensions.all().stream()
                .filter(extension -> extension.owner().equals(bundle))
                .flatMap(extension -> options(extension).stream())
                .toList();
    }

    /** Calls each extension only once. An extension whose call fails has no options, like a stopped plug-in. */
    private List<ServiceOption> options(PluginService<ServiceExtension> extension) {
        try {
            return declaredOptions
                    .computeIfAbsent(extension, ServiceExtensions::requestOptions)
                    .get();
        } catch (SkepException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            return List.of();
        }
    }

    private static Supplier<List<ServiceOption>> requestOptions(PluginService<ServiceExtension> extension) {
        PluginService<ServiceExtension>.Call<List<ServiceOption>> call =
                extension.start(service -> List.copyOf(service.options()));
        return call::get;
    }

    /**
     * Lets each extension check the new and changed services that have one of the extension's options. Also rejects
     * newly published ports that an extension has reserved.
     *
     * @param specs the services that one change creates or updates
     * @param removed selects the existing services that the same change removes
     * @param written the secrets that the same change creates or updates
     */
    public void validate(
            ManagerStore store,
            List<ServiceSpec> specs,
            Predicate<ServiceSpec> removed,
            Map<String, ByteString> written) {
        authorize(store, specs);
        for (PluginService<ServiceExtension> extension : extensions.all()) {
            List<ServiceOption> options = options(extension);
            List<ServiceSpec> withOption =
                    specs.stream().filter(spec -> hasAnyOption(spec, options)).toList();
            if (!withOption.isEmpty()) {
                store.requireLeader();
                View view = store.unfilteredView();
                ServicesAfterChange after = new ServicesAfterChange(view, specs, removed);
                for (ServiceSpec spec : withOption) {
                    if (isChanged(spec, view)) {
                        check(extension, spec, after.without(name(spec)));
                    }
                }
            }
        }
        checkReservedPorts(store, specs, removed);
        store.requireLeader();
        secrets.checkNewReferences(store.localView(), specs, written);
    }

    /** Like {@link #validate}, but a faulty plug-in must not block the return to an earlier revision. */
    public void validateRollback(
            ManagerStore store,
            List<ServiceSpec> specs,
            Predicate<ServiceSpec> removed,
            Map<String, ByteString> written) {
        authorize(store, specs);
        checkReservedPorts(store, specs, removed);
        PluginSecrets.unlessFaulty(() -> {
            secrets.checkNewReferences(store.localView(), specs, written);
            return specs;
        });
    }

    /** Lets each extension check the options that a user who is limited to stacks sets. Also applies to rollbacks. */
    private void authorize(ManagerStore store, List<ServiceSpec> specs) {
        if (CallAuthorization.hasHostAccess(store.localView())) {
            return;
        }
        store.requireLeader();
        View view = store.unfilteredView();
        StackScope scope = ManagerStore.callerScope(view);
        if (!new HostAccessPolicy(view, scope).restrictsOperators()) {
            return;
        }
        LimitedOptions limited = new LimitedOptions(view, scope);
        for (ServiceSpec spec : specs) {
            if (scope.isLimited()) {
                limited.checkDeclared(spec, all());
            }
            for (PluginService<ServiceExtension> extension : extensions.all()) {
                if (hasAnyOption(spec, options(extension))) {
                    extension
                            .start(service -> {
                                if (scope.isLimited()) {
                                    service.authorize(limited.change(spec));
                                }
                                service.authorizeRestricted(new SpecDefinition(spec));
                                return spec;
                            })
                            .getOrCancel();
                }
            }
        }
    }

    /**
     * Rejects newly published ports that an extension has reserved. A faulty plug-in cannot make this check fail, so
     * the check also applies to rollbacks.
     */
    private void checkReservedPorts(ManagerStore store, List<ServiceSpec> specs, Predicate<ServiceSpec> removed) {
        if (specs.stream().allMatch(spec -> spec.getEndpoint().getPortsCount() == 0)) {
            return;
        }
        store.requireLeader();
        View view = store.localView();
        List<ServiceDefinition> services = new ServicesAfterChange(view, specs, removed).all();
        for (ServiceSpec spec : specs) {
            List<Integer> added = addedPorts(spec, view);
            Map<Integer, String> reserved = added.isEmpty() ? Map.of() : reservedPorts(services);
            for (int port : added) {
                if (reserved.containsKey(port)) {
                    throw SkepException.state(
                            "PORT_CONFLICT",
                            "service " + name(spec) + ": port " + port + " is already in use by " + reserved.get(port),
                            "publish another port");
                }
            }
        }
    }

    /**
     * Returns the specification with the task ports that its options require. A label that has not changed keeps its stored
     * ports, so that a stopped or faulty plug-in does not affect other changes, and an unchanged service stays unchanged.
     */
    public ServiceSpec withTaskPorts(ManagerStore store, ServiceSpec spec) {
        Annotations labels = spec.getAnnotations();
        Annotations stored = store.localView()
                .services()
                .named(name(spec))
                .map(service -> service.getSpec().getAnnotations())
                .orElse(Annotations.getDefaultInstance());
        Map<String, LabelPorts> entries = new TreeMap<>();
        stored.getTaskPortsList().stream()
                .filter(entry -> TaskPorts.applies(entry, labels))
                .forEach(entry -> entries.put(entry.getLabel(), entry));
        for (PluginService<ServiceExtension> extension : extensions.all()) {
            for (ServiceOption option : options(extension)) {
                String value = labels.getLabelsOrDefault(option.label(), "");
                if (value.isBlank() || entries.containsKey(option.label())) {
                    continue;
                }
                boolean changed = !value.equals(stored.getLabelsOrDefault(option.label(), ""));
                List<Integer> ports = requestPorts(extension, spec, option, changed);
                // An unchanged label lacks its ports if the label was set while the plug-in was stopped.
                if (changed ? !ports.isEmpty() : !TaskPorts.of(stored).containsAll(ports)) {
                    entries.put(
                            option.label(),
                            LabelPorts.newBuilder()
                                    .setLabel(option.label())
                                    .setValue(value)
                                    .addAllPorts(ports)
                                    .build());
                }
            }
        }
        return spec.toBuilder()
                .setAnnotations(labels.toBuilder().clearTaskPorts().addAllTaskPorts(entries.values()))
                .build();
    }

    /** @param required whether a failure of the plug-in rejects the change */
    private static List<Integer> requestPorts(
            PluginService<ServiceExtension> extension, ServiceSpec spec, ServiceOption option, boolean required) {
        try {
            return extension
                    .start(service -> service.taskPorts(new SpecDefinition(spec), option).stream()
                            .filter(port -> port >= 1 && port <= MAX_PORT)
                            .sorted()
                            .toList())
                    .getOrCancel();
        } catch (SkepException e) {
            if (required || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            return List.of();
        }
    }

    private static List<Integer> addedPorts(ServiceSpec spec, View view) {
        List<Integer> ports = new ArrayList<>(new SpecDefinition(spec).publishedPorts());
        view.services()
                .named(name(spec))
                .ifPresent(service -> ports.removeAll(new SpecDefinition(service.getSpec()).publishedPorts()));
        return ports;
    }

    private Map<Integer, String> reservedPorts(List<ServiceDefinition> services) {
        Map<Integer, String> reserved = new HashMap<>();
        for (PluginService<ServiceExtension> extension : extensions.all()) {
            try {
                reserved.putAll(extension
                        .start(service -> Map.copyOf(service.reservedPorts(services)))
                        .getOrCancel());
            } catch (SkepException e) {
                // A faulty plug-in must not block services that do not use the plug-in.
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
        return reserved;
    }

    private static boolean hasAnyOption(ServiceSpec spec, List<ServiceOption> options) {
        ServiceDefinition definition = new SpecDefinition(spec);
        return options.stream().anyMatch(option -> definition.option(option).isPresent());
    }

    /** Compares only the parts that plug-ins can read, because the stored specification has resolved references. */
    private static boolean isChanged(ServiceSpec spec, View view) {
        return view.services()
                .named(name(spec))
                .filter(service -> visibleParts(service.getSpec()).equals(visibleParts(spec)))
                .isEmpty();
    }

    private static List<Object> visibleParts(ServiceSpec spec) {
        ServiceDefinition service = new SpecDefinition(spec);
        return List.of(
                service.labels(),
                service.mode(),
                service.replicas(),
                service.completions(),
                service.restartsWithoutLimit(),
                service.reservedNanoCpus(),
                service.publishedPorts());
    }

    private static void check(
            PluginService<ServiceExtension> extension, ServiceSpec spec, List<ServiceDefinition> others) {
        try {
            extension
                    .start(service -> {
                        service.validate(new SpecDefinition(spec), others);
                        return spec;
                    })
                    .getOrCancel();
        } catch (SkepException e) {
            String subject = "service " + name(spec);
            if (e.getMessage().contains(subject)) {
                throw e;
            }
            throw new SkepException(e.kind(), e.code(), subject + ": " + e.getMessage(), e.hint(), e);
        }
    }

    /** Returns the plug-ins' warnings about a service that the leader has accepted. */
    public List<String> warnings(ServiceSpec spec) {
        return extensions.all().stream()
                .filter(extension -> hasAnyOption(spec, options(extension)))
                .flatMap(extension -> lines(extension, service -> service.warnings(new SpecDefinition(spec))))
                .toList();
    }

    /** Returns the extensions' lines for {@code service explain}. A failure of an extension becomes one line. */
    List<Explanation> explain(String serviceId) {
        List<Explanation> explanations = new ArrayList<>();
        for (PluginService<ServiceExtension> extension : extensions.all()) {
            lines(extension, service -> service.explain(serviceId))
                    .forEach(line -> explanations.add(Explanation.newBuilder()
                            .setSubject(extension.owner())
                            .addReasons(line)
                            .build()));
        }
        return explanations;
    }

    private static Stream<String> lines(
            PluginService<ServiceExtension> extension, Function<ServiceExtension, List<String>> method) {
        List<String> lines;
        try {
            lines = extension
                    .start(service -> List.copyOf(method.apply(service)))
                    .getOrCancel();
        } catch (SkepException e) {
            lines = List.of(e.line());
        }
        return lines.stream().limit(MAX_EXPLANATION_LINES).map(line -> line.replaceAll("\\p{Cntrl}", " "));
    }

    private static String name(ServiceSpec spec) {
        return spec.getAnnotations().getName();
    }
}
