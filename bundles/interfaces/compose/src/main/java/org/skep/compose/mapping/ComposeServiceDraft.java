package org.skep.compose.mapping;

import com.google.protobuf.Int64Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.swarm.ServiceOption;
import org.skep.compose.Build;
import org.skep.compose.Dependency;
import org.skep.compose.Dialect;
import org.skep.compose.Service;
import org.skep.compose.SwarmNames;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.Environment;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.SourceOrigin;
import org.skep.compose.variable.EnvFileParser;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.GlobalJob;
import org.skep.protocol.GlobalService;
import org.skep.protocol.Mount;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.Placement;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.ResourceRequirements;
import org.skep.protocol.Resources;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.rules.placement.HostPortRanges;
import org.skep.template.task.TaskTemplates;

/** Collects the keys of one service and builds its spec. */
final class ComposeServiceDraft {

    /** The values of {@code deploy.mode}. */
    enum Mode {
        REPLICATED,
        GLOBAL,
        REPLICATED_JOB,
        GLOBAL_JOB
    }

    /** @param value empty if the variable is to be unset in the container */
    private record Variable(Optional<String> value, ValuePath where) {}

    private static final String IMAGE_LABEL = "com.docker.stack.image";
    private static final String DEFAULT_NETWORK = "default";
    private static final int MAX_ENV_FILE_SIZE = 1 << 20;
    private static final Pattern NAME_PATTERN = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_-]{0,61}[a-zA-Z0-9]");

    private final String name;
    private final ProjectDeclarations project;
    private final ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    private final Map<String, Variable> environment = new LinkedHashMap<>();
    private final List<EnvFileKeys.Entry> envFiles = new ArrayList<>();
    private final Map<String, NetworkKeys.Attachment> networks = new LinkedHashMap<>();
    private final List<String> aliases = new ArrayList<>();
    private final Map<String, String> links = new HashMap<>();
    private final Map<String, Dependency> dependsOn = new LinkedHashMap<>();
    private final List<String> profiles = new ArrayList<>();
    /**
     * A set, because two entries can produce the same port: the addresses {@code 0.0.0.0} and {@code ::} are
     * equivalent, and ranges may overlap.
     */
    private final Set<PortConfig> publishedPorts = new LinkedHashSet<>();

    private final Set<String> hostPortRanges = new LinkedHashSet<>();
    private Optional<ValuePath> hostnamePosition = Optional.empty();
    private Optional<ValuePath> preStartPosition = Optional.empty();
    private List<ServiceEntry> steps = List.of();
    private String predefinedNetwork = "";
    private String image = "";

    private Optional<Build> build = Optional.empty();
    private Optional<Mode> declaredMode = Optional.empty();
    private boolean defaultsToJob;
    private Optional<Long> replicas = Optional.empty();
    private Optional<Long> memoryWithSwap = Optional.empty();
    private String containerName = "";
    private String pullPolicy = "";

    ComposeServiceDraft(String name, ProjectDeclarations project) {
        this.name = name;
        this.project = project;
    }

    ProjectDeclarations project() {
        return project;
    }

    ServiceSpec.Builder spec() {
        return spec;
    }

    TaskSpec.Builder task() {
        return spec.getTaskBuilder();
    }

    ContainerSpec.Builder container() {
        return task().getContainerBuilder();
    }

    Placement.Builder placement() {
        return task().getPlacementBuilder();
    }

    ResourceRequirements.Builder resources() {
        return task().getResourcesBuilder();
    }

    Resources.Builder limits() {
        return resources().getLimitsBuilder();
    }

    Resources.Builder reservations() {
        return resources().getReservationsBuilder();
    }

    void image(String imageReference) {
        image = imageReference;
    }

    void build(Function<ProjectDeclarations, Build> section) {
        build = Optional.of(section.apply(project));
    }

    void hostname(String hostname, ValuePath where) {
        container().setHostname(hostname);
        hostnamePosition = Optional.of(where);
    }

    void setVariable(String key, Optional<String> value, ValuePath where) {
        environment.put(key, new Variable(value, where));
    }

    void envFiles(List<EnvFileKeys.Entry> files) {
        envFiles.addAll(files);
    }

    /**
     * Merges the service's env files with its {@code environment} key, which takes precedence. A reference such as
     * {@code $NAME} in an env file is looked up in the user's environment, then in the {@code environment} key, then in
     * earlier env files.
     */
    private Map<String, Variable> resolveEnvironment() {
        Map<String, Variable> complete = new LinkedHashMap<>();
        for (EnvFileKeys.Entry file : envFiles) {
            if (file.required() || project.referencedFiles().exists(file.path(), file.where())) {
                Environment visibleVariables =
                        file.where().origin().environment().withDefaults(Environment.of(values(environment)));
                Map<String, String> earlier = values(complete);
                readEnvFile(file.path(), file.raw(), file.where(), visibleVariables, earlier)
                        .forEach((key, value) -> {
                            // The result also contains the variables of earlier files. Keep their original positions.
                            if (!value.equals(earlier.get(key))) {
                                complete.put(key, new Variable(Optional.of(value), file.where()));
                            }
                        });
            }
        }
        complete.putAll(environment);
        return complete;
    }

    private static Map<String, String> values(Map<String, Variable> variables) {
        Map<String, String> values = new HashMap<>();
        variables.forEach((key, variable) -> variable.value().ifPresent(value -> values.put(key, value)));
        return values;
    }

    void addLabelFile(String file, ValuePath where) {
        container()
                .putAllLabels(readEnvFile(
                        file,
                        /* raw= */ false,
                        where,
                        where.origin().environment(),
                        container().getLabelsMap()));
    }

    private Map<String, String> readEnvFile(
            String path, boolean raw, ValuePath where, Environment visibleVariables, Map<String, String> earlier) {
        SourceOrigin origin = new SourceOrigin(path, where.origin().directory(), visibleVariables);
        return project.referencedFiles()
                .read(path, MAX_ENV_FILE_SIZE, where)
                .map(content -> EnvFileParser.read(origin, content, raw, earlier, where.problems()))
                .orElse(Map.of());
    }

    void preStart(List<ServiceEntry> entries, ValuePath where) {
        steps = entries;
        preStartPosition = Optional.of(where);
    }

    void addMount(Mount mount) {
        container().addMounts(mount);
    }

    void publish(List<PortConfig> ports) {
        publishedPorts.addAll(ports);
        PortConfig first = ports.get(0);
        PortConfig last = ports.getLast();
        // Record a range of host ports for one container port, such as 8000-8010:80, for a service label.
        if (project.dialect() == Dialect.COMPOSE && ports.size() > 1 && first.getTargetPort() == last.getTargetPort()) {
            hostPortRanges.add(HostPortRanges.describe(first, last));
        }
    }

    void networks(Map<String, NetworkKeys.Attachment> attachments) {
        networks.putAll(attachments);
    }

    void setPredefinedNetwork(String predefined) {
        predefinedNetwork = predefined;
    }

    /** Adds links, each written as {@code SERVICE} or {@code SERVICE:ALIAS}. */
    void links(List<String> others) {
        for (String link : others) {
            String[] parts = link.split(":", 2);
            links.put(parts[parts.length - 1], parts[0]);
            dependsOn.putIfAbsent(
                    parts[0],
                    new Dependency(Dependency.Condition.SERVICE_STARTED, /* required= */ true, /* restart= */ false));
        }
    }

    /** Returns the linked services by alias. */
    Map<String, String> links() {
        return links;
    }

    void addAlias(String alias) {
        aliases.add(alias);
    }

    void dependsOn(Map<String, Dependency> others) {
        dependsOn.putAll(others);
    }

    void profiles(List<String> names) {
        profiles.addAll(names);
    }

    void containerName(String name) {
        containerName = name;
    }

    void pullPolicy(String policy) {
        pullPolicy = policy;
    }

    void mode(Mode newMode) {
        declaredMode = Optional.of(newMode);
    }

    /** Stores the option of a plug-in as a service label. A blank value removes the label. */
    void setOption(ServiceOption option, String value) {
        if (value.isBlank()) {
            spec.getAnnotationsBuilder().removeLabels(option.label());
        } else {
            spec.getAnnotationsBuilder().putLabels(option.label(), value);
            defaultsToJob |= option.impliesJob();
        }
    }

    void setJobLabel(String label, String value) {
        spec.getAnnotationsBuilder().putLabels(label, value);
        defaultsToJob = true;
    }

    void replicas(long number) {
        replicas = Optional.of(number);
    }

    void memoryWithSwap(long bytes) {
        memoryWithSwap = Optional.of(bytes);
    }

    /**
     * Validates and builds the service.
     *
     * @param entry the service's definition in the files
     * @param activeServices the services that are part of the project
     */
    Optional<Service> finish(ServiceEntry entry, Set<String> activeServices) {
        ValuePath where = entry.where();
        Map<String, Variable> variables = resolveEnvironment();
        if (image.isEmpty() && build.isEmpty()) {
            reportMissingImage(entry);
            return Optional.empty();
        }
        String fullName = fullName(name);
        if (!NAME_PATTERN.matcher(fullName).matches()) {
            where.error(ProblemCollector.quote(fullName)
                    + " is not a valid service name: use letters, digits, - and _, and end with a letter or digit");
        }
        String imageReference = image.isEmpty() ? project.projectName() + "-" + name : image;
        spec.getAnnotationsBuilder()
                .setName(fullName)
                .putLabels(ProjectDeclarations.STACK_LABEL, project.projectName())
                .putLabels(IMAGE_LABEL, imageReference);
        container().setImage(imageReference).putLabels(ProjectDeclarations.STACK_LABEL, project.projectName());
        container()
                .addAllEnv(variables.entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(variable -> variable.getKey()
                                + variable.getValue()
                                        .value()
                                        .map(value -> "=" + value)
                                        .orElse(""))
                        .toList());
        hostnamePosition.ifPresent(at -> checkTemplate("", container().getHostname(), at));
        if (project.dialect() == Dialect.STACK) {
            variables.forEach((key, variable) ->
                    variable.value().ifPresent(value -> checkTemplate(key + ": ", value, variable.where())));
        }
        setPorts();
        dependsOn.forEach((dependencyName, dependency) -> {
            if (activeServices.contains(dependencyName)) {
                spec.addDependsOn(ServiceDependency.newBuilder()
                        .setService(fullName(dependencyName))
                        .setCondition(condition(dependency))
                        .setRestart(dependency.restart()));
            }
        });
        setMode(where);
        checkContainerLabels(entry.findPath("labels").orElse(where));

        if (defaultsToJob && !task().hasRestart()) {
            task().setRestart(ServiceDefaults.RESTART.toBuilder().setCondition(RestartCondition.NONE));
        }
        setSwap(where);
        setNetworks(where, activeServices);
        preStartPosition.filter(_ -> !steps.isEmpty()).ifPresent(at -> addPreStartSteps(entry, activeServices, at));
        if (project.dialect() == Dialect.STACK && !Set.of("", "always").contains(pullPolicy)) {
            entry.findPath("pull_policy")
                    .orElse(where)
                    .warn(
                            "this key has no effect in a stack, which uses the newest image of a tag: see --resolve-image and --build");
        }
        return Optional.of(
                new Service(spec.build(), !image.isEmpty(), build, dependsOn, profiles, containerName, pullPolicy));
    }

    /**
     * Reports that the service has no image, unless an error was already reported for {@code image} or {@code build}.
     */
    private static void reportMissingImage(ServiceEntry entry) {
        boolean alreadyReported = Stream.of("image", "build")
                .flatMap(key -> entry.findPath(key).stream())
                .anyMatch(value -> value.problems().entries().stream()
                        .anyMatch(
                                problem -> problem.fatal() && problem.position().equals(value.position())));
        if (!alreadyReported) {
            Optional<ValuePath> image = entry.findPath("image");
            image.orElse(entry.where())
                    .error(
                            image.isPresent()
                                    ? "the image name is empty"
                                    : "the service has neither an image nor a build section");
        }
    }

    private String fullName(String service) {
        return SwarmNames.service(project.projectName(), service);
    }

    private static ServiceDependency.Condition condition(Dependency dependency) {
        return switch (dependency.condition()) {
            case SERVICE_STARTED -> ServiceDependency.Condition.STARTED;
            case SERVICE_HEALTHY -> ServiceDependency.Condition.HEALTHY;
            case SERVICE_COMPLETED_SUCCESSFULLY -> ServiceDependency.Condition.COMPLETED;
        };
    }

    /** Reports a text that is not a valid task template, such as a value with a literal pair of opening braces. */
    private void checkTemplate(String prefix, String text, ValuePath where) {
        TaskTemplates.problem(spec.getAnnotations(), text).ifPresent(problem -> {
            String message = prefix + problem + "; for literal braces, write " + TaskTemplates.escape("{{");
            if (project.isDeploying()) {
                where.error(message);
            } else {
                where.warn(message);
            }
        });
    }

    /** Reports options of plug-ins that are set only as container labels, because plug-ins read service labels. */
    private void checkContainerLabels(ValuePath where) {
        for (ServiceOption option : project.serviceOptions()) {
            if (container().containsLabels(option.label())
                    && !spec.getAnnotations().containsLabels(option.label())) {
                where.warn(option.label() + " has no effect as a container label: set x-skep." + option.composeKey()
                        + " instead");
            }
        }
    }

    private void setPorts() {
        if (!publishedPorts.isEmpty()) {
            spec.getEndpointBuilder().addAllPorts(publishedPorts);
        }
        if (!hostPortRanges.isEmpty()) {
            spec.getAnnotationsBuilder().putLabels(HostPortRanges.LABEL, String.join(",", hostPortRanges));
        }
    }

    private void setMode(ValuePath where) {
        Mode mode = declaredMode.orElse(defaultsToJob ? Mode.REPLICATED_JOB : Mode.REPLICATED);
        long tasks = replicas.orElse(1L);
        switch (mode) {
            case REPLICATED -> spec.setReplicated(ReplicatedService.newBuilder().setReplicas(tasks));
            case REPLICATED_JOB ->
                spec.setReplicatedJob(
                        ReplicatedJob.newBuilder().setMaxConcurrent(tasks).setTotalCompletions(tasks));
            case GLOBAL -> spec.setGlobal(GlobalService.getDefaultInstance());
            case GLOBAL_JOB -> spec.setGlobalJob(GlobalJob.getDefaultInstance());
        }
        if (replicas.isPresent() && (mode == Mode.GLOBAL || mode == Mode.GLOBAL_JOB)) {
            where.error("replicas cannot be set for a global service, which runs one task on each node");
        }
    }

    /** Only a stack has jobs. With {@code compose}, a job becomes a replicated service. */
    private void addPreStartSteps(ServiceEntry entry, Set<String> activeServices, ValuePath where) {
        if (project.dialect() == Dialect.STACK && (spec.hasReplicatedJob() || spec.hasGlobalJob())) {
            where.warn("this key has no effect on a job: run the steps in the job's command instead");
            return;
        }
        TaskSpec withoutSteps = task().build();
        steps.forEach(step -> PreStartKeys.read(step, entry, withoutSteps, merged -> {
                    ComposeServiceDraft draft = new ComposeServiceDraft(name, project);
                    draft.aliases.addAll(aliases);
                    merged.applyTo(draft);
                    return draft.finish(merged, activeServices)
                            .map(service -> service.spec().getTask());
                })
                .ifPresent(task()::addPreStart));
    }

    private void setSwap(ValuePath where) {
        memoryWithSwap.ifPresent(total -> {
            long memory = task().getResources().getLimits().getMemoryBytes();
            if (memory == 0 || total >= 0 && total < memory) {
                where.error("memswap_limit is memory plus swap, so it requires a mem_limit that is not larger");
            } else {
                resources().setSwapBytes(Int64Value.of(total < 0 ? -1 : total - memory));
            }
        });
    }

    private void setNetworks(ValuePath where, Set<String> activeServices) {
        if (!predefinedNetwork.isEmpty()) {
            task().addNetworks(NetworkAttachmentConfig.newBuilder().setTarget(predefinedNetwork));
            return;
        }
        if (networks.isEmpty()) {
            networks.put(
                    DEFAULT_NETWORK,
                    new NetworkKeys.Attachment(
                            NetworkAttachmentConfig.getDefaultInstance(), /* hasNameAlias= */ true, where));
        }
        // With "compose", the alias is added when the service is bound to its node.
        List<String> containerAlias = project.dialect() == Dialect.STACK
                        && containerName.matches("[a-zA-Z0-9][\\w.-]{0,62}")
                        && !activeServices.contains(containerName)
                ? List.of(containerName)
                : List.of();
        List<NetworkAttachmentConfig> attachments = new ArrayList<>();
        networks.forEach((key, attachment) -> project.findNetwork(key, attachment.where())
                .ifPresent(network -> attachments.add(attachment.config().toBuilder()
                        .setTarget(network.spec().getAnnotations().getName())
                        .addAllAliases(aliases)
                        .addAllAliases(containerAlias)
                        .addAllAliases(attachment.hasNameAlias() ? List.of(name) : List.of())
                        .build())));
        attachments.sort(Comparator.comparing(NetworkAttachmentConfig::getTarget));
        task().addAllNetworks(attachments);
    }
}
