package org.skep.compose.mapping;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.skep.api.swarm.ServiceOption;
import org.skep.compose.Build;
import org.skep.compose.Declared;
import org.skep.compose.Dialect;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.compose.SwarmNames;
import org.skep.compose.schema.ReferencedFiles;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ParserMemory;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.VolumeSpec;

/** Builds a {@link Project} from the merged and interpolated Compose files. */
public final class ProjectDraft implements ProjectDeclarations {

    /** The memory of a service's builders and specification, apart from its values. */
    private static final int SERVICE_BYTES = 6_000;

    private static final int MAX_SECRET_SIZE = 511_999;
    private static final int MAX_CONFIG_SIZE = 1_023_999;
    private static final int MAX_SECRET_OR_CONFIG_NAME_LENGTH = 64;
    private static final int MAX_VOLUME_NAME_LENGTH = 255;
    private static final String DEFAULT_NETWORK = "default";
    /**
     * Compose files often specify {@code driver: bridge} explicitly. That value is treated as unset, so that a stack
     * still gets an overlay network.
     */
    private static final Driver BRIDGE_DRIVER =
            Driver.newBuilder().setName("bridge").build();

    private final String name;
    private final ReferencedFiles referencedFiles;
    private final Set<String> profiles;
    private final Set<String> requestedServices;
    private final List<ServiceOption> serviceOptions;
    private final Dialect dialect;
    private final boolean deploying;
    private final ContentProblems secretProblems = new ContentProblems();
    private final ContentProblems configProblems = new ContentProblems();
    private final Map<String, Declared<NetworkSpec>> networks = new LinkedHashMap<>();
    private final Map<String, Declared<NetworkSpec>> usedNetworks = new LinkedHashMap<>();
    private final Map<String, Declared<VolumeSpec>> volumes = new LinkedHashMap<>();
    private final Map<String, Declared<SecretSpec>> secrets = new LinkedHashMap<>();
    private final Map<String, Declared<ConfigSpec>> configs = new LinkedHashMap<>();
    private final Map<String, ResourceDraft> secretDrafts = new LinkedHashMap<>();
    private final Set<String> buildSecretKeys = new HashSet<>();
    private final Map<String, ServiceEntry> entries = new LinkedHashMap<>();
    private final Map<String, Service> services = new LinkedHashMap<>();
    private final Set<String> inactiveServiceNames = new HashSet<>();
    /** Whether the files have a {@code services} mapping, valid or not. */
    private boolean hasServicesKey;

    private boolean rollbackOnFailure;

    /**
     * @param profiles the active profiles
     * @param requestedServices the services that the user named; naming an inactive service activates its profiles
     * @param deploying whether the project is to be deployed rather than only shown
     */
    public ProjectDraft(
            String name,
            ReferencedFiles referencedFiles,
            Set<String> profiles,
            Set<String> requestedServices,
            List<ServiceOption> serviceOptions,
            Dialect dialect,
            boolean deploying) {
        this.name = name;
        this.referencedFiles = referencedFiles;
        this.profiles = profiles;
        this.requestedServices = requestedServices;
        this.serviceOptions = serviceOptions;
        this.dialect = dialect;
        this.deploying = deploying;
    }

    /** @param node the root of the merged files */
    public Project read(YamlNode node, ProblemCollector problems) {
        ProjectKeys.KEYS
                .read(node, ValuePath.root(node.position(), problems))
                .ifPresent(applyKeys -> applyKeys.accept(this));
        buildServices();
        secrets.keySet().removeAll(secretProblems.report(problems, deploying));
        // The swarm does not store a secret that only builds use.
        secrets.keySet().removeIf(key -> buildSecretKeys.contains(key) && !secretProblems.isUsed(key));
        configs.keySet().removeAll(configProblems.report(problems, deploying));
        if (!hasServicesKey && problems.entries().stream().noneMatch(ProblemCollector.Entry::fatal)) {
            problems.error(node.position(), "the 'services' key is missing");
        }
        return new Project(
                name,
                services,
                inactiveServiceNames,
                usedNetworks,
                volumes,
                secrets,
                configs,
                rollbackOnFailure,
                List.of());
    }

    void rollbackOnFailure(boolean enabled) {
        rollbackOnFailure = enabled;
    }

    void networks(Map<String, ResourceDraft> drafts) {
        Map<String, ValuePath> networksWithDefaultName = new LinkedHashMap<>();
        drafts.forEach((key, draft) -> {
            if (!draft.external() && draft.annotations().getName().isEmpty()) {
                networksWithDefaultName.put(key, draft.where());
            }
        });
        checkNameCollisions(networksWithDefaultName);
        declare(drafts, networks, this::network);
    }

    void volumes(Map<String, ResourceDraft> drafts) {
        declare(drafts, volumes, this::volume);
    }

    void secrets(Map<String, ResourceDraft> drafts) {
        secretDrafts.putAll(drafts);
        declare(drafts, secrets, this::secret);
    }

    void configs(Map<String, ResourceDraft> drafts) {
        declare(drafts, configs, this::config);
    }

    private static <S> void declare(
            Map<String, ResourceDraft> drafts,
            Map<String, Declared<S>> declarations,
            BiFunction<String, ResourceDraft, S> specBuilder) {
        drafts.forEach((key, draft) -> declarations.put(
                key, new Declared<>(specBuilder.apply(key, draft), draft.external(), draft.location())));
    }

    private NetworkSpec network(String key, ResourceDraft draft) {
        NetworkSpec.Builder network = draft.network()
                .setAnnotations(draft.buildAnnotations(
                        draft.external() ? key : SwarmNames.undotted(key), name, SwarmNames.MAX_DNS_LABEL));
        if (draft.hasDriver() && !draft.driver().build().equals(BRIDGE_DRIVER)) {
            network.setDriverConfig(draft.driver());
        }
        return network.build();
    }

    private VolumeSpec volume(String key, ResourceDraft draft) {
        VolumeSpec.Builder volume =
                VolumeSpec.newBuilder().setAnnotations(draft.buildAnnotations(key, name, MAX_VOLUME_NAME_LENGTH));
        if (draft.hasDriver() && !draft.external()) {
            volume.setDriver(draft.volumeDriver());
        }
        VolumeSpec settings = draft.volume().build();
        if (!draft.external() && !volume.getAnnotations().getName().contains("{{")) {
            volume.mergeFrom(settings);
        } else if (!settings.equals(VolumeSpec.getDefaultInstance())) {
            draft.where().warn("x-skep has no effect on an external volume or a volume with a templated name");
        }
        return volume.build();
    }

    private SecretSpec secret(String key, ResourceDraft draft) {
        SecretSpec.Builder secret = SecretSpec.newBuilder()
                .setAnnotations(draft.buildAnnotations(key, name, MAX_SECRET_OR_CONFIG_NAME_LENGTH));
        if (draft.external()) {
            return secret.build();
        }
        if (draft.hasDriver()) {
            return secret.setDriver(draft.driver()).build();
        }
        draft.readContent(this, MAX_SECRET_SIZE, secretProblems.forKey(key))
                .map(ByteString::copyFrom)
                .ifPresent(secret::setData);
        if (draft.isTemplated()) {
            secret.setTemplating(draft.templating());
        }
        return secret.build();
    }

    private ConfigSpec config(String key, ResourceDraft draft) {
        ConfigSpec.Builder config = ConfigSpec.newBuilder()
                .setAnnotations(draft.buildAnnotations(key, name, MAX_SECRET_OR_CONFIG_NAME_LENGTH));
        if (draft.external()) {
            return config.build();
        }
        draft.readContent(this, MAX_CONFIG_SIZE, configProblems.forKey(key))
                .map(ByteString::copyFrom)
                .ifPresent(config::setData);
        if (draft.isTemplated()) {
            config.setTemplating(draft.templating());
        }
        return config.build();
    }

    /** Rejects keys such as {@code a.b} and {@code a-b}, which would have the same name in the swarm. */
    private static void checkNameCollisions(Map<String, ValuePath> keys) {
        Set<String> names = new HashSet<>();
        keys.forEach((key, where) -> {
            String name = SwarmNames.undotted(key);
            if (!names.add(name)) {
                where.error("another key also has the name " + ProblemCollector.quote(name)
                        + " in the swarm: rename one of them");
            }
        });
    }

    void jobs(Map<String, ServiceEntry> jobs, ValuePath where) {
        jobs.values().stream()
                .filter(job -> job.findPath("triggers").isEmpty())
                .forEach(job -> job.where().error("a job requires triggers, such as manual: true"));
        entries.putAll(jobs);
        hasServicesKey |= !jobs.isEmpty();
    }

    void services(Map<String, ServiceEntry> declared, ValuePath where) {
        hasServicesKey = true;
        declared.forEach((key, service) -> {
            service.findPath("triggers").ifPresent(at -> at.error("only an entry of 'jobs' has triggers"));
            if (entries.put(key, service) != null) {
                service.where().error("a job has the same name: rename one of them");
            }
        });
        if (entries.isEmpty()) {
            where.error("no services are defined");
        }
    }

    /** With {@code compose}, a job without a schedule is part of the project only for a command that needs the job. */
    private Set<String> idleJobs() {
        Set<String> idle = new HashSet<>(entries.keySet());
        idle.removeIf(key -> dialect == Dialect.STACK || !entries.get(key).isManualJob());
        Deque<String> needed = new ArrayDeque<>(requestedServices);
        while (!needed.isEmpty()) {
            String key = needed.remove();
            if (idle.remove(key)) {
                needed.addAll(entries.get(key).dependencies());
            }
        }
        return idle;
    }

    private void buildServices() {
        Set<String> activeProfiles = new HashSet<>(profiles);
        entries.entrySet().stream()
                .filter(entry -> requestedServices.contains(entry.getKey()) && !isActive(entry.getValue(), profiles))
                .forEach(entry -> activeProfiles.addAll(entry.getValue().profiles()));
        Map<String, ServiceEntry> active = new LinkedHashMap<>(entries);
        active.values().removeIf(entry -> !isActive(entry, activeProfiles));
        active.keySet().removeAll(idleJobs());
        entries.keySet().stream()
                .filter(key -> !active.containsKey(key))
                .forEach(key -> inactiveServiceNames.add(SwarmNames.service(name, key)));
        Map<String, ValuePath> servicePaths = new LinkedHashMap<>();
        active.forEach((key, entry) -> servicePaths.put(key, entry.where()));
        checkNameCollisions(servicePaths);
        Map<String, ComposeServiceDraft> drafts = new LinkedHashMap<>();
        active.forEach((key, entry) -> {
            ParserMemory.reserve(SERVICE_BYTES);
            ComposeServiceDraft draft = new ComposeServiceDraft(key, this);
            entry.applyTo(draft);
            drafts.put(key, draft);
        });
        drafts.values()
                .forEach(draft -> draft.links().forEach((alias, linkedService) -> {
                    if (!alias.equals(linkedService) && drafts.containsKey(linkedService)) {
                        drafts.get(linkedService).addAlias(alias);
                    }
                }));
        drafts.forEach((key, draft) ->
                draft.finish(entries.get(key), active.keySet()).ifPresent(service -> services.put(key, service)));
        new DependsOnValidator(entries, active.keySet(), services).validate();
    }

    private static boolean isActive(ServiceEntry entry, Set<String> profiles) {
        List<String> serviceProfiles = entry.profiles();
        return serviceProfiles.isEmpty()
                || profiles.contains("*")
                || serviceProfiles.stream().anyMatch(profiles::contains);
    }

    @Override
    public String projectName() {
        return name;
    }

    @Override
    public Dialect dialect() {
        return dialect;
    }

    @Override
    public boolean isDeploying() {
        return deploying;
    }

    @Override
    public List<ServiceOption> serviceOptions() {
        return serviceOptions;
    }

    @Override
    public ReferencedFiles referencedFiles() {
        return referencedFiles;
    }

    /** Also creates the {@code default} network on first use, because that network does not have to be declared. */
    @Override
    public Optional<Declared<NetworkSpec>> findNetwork(String key, ValuePath where) {
        if (key.equals(DEFAULT_NETWORK)) {
            networks.computeIfAbsent(
                    key,
                    _ -> new Declared<>(
                            NetworkSpec.newBuilder()
                                    .setAnnotations(
                                            new ResourceDraft().buildAnnotations(key, name, SwarmNames.MAX_DNS_LABEL))
                                    .build(),
                            false));
        }
        Optional<Declared<NetworkSpec>> network = find(key, networks, "network", where);
        network.ifPresent(used -> usedNetworks.put(key, used));
        return network;
    }

    @Override
    public Optional<Declared<VolumeSpec>> findVolume(String key, ValuePath where) {
        return find(key, volumes, "volume", where);
    }

    @Override
    public Optional<Declared<SecretSpec>> findSecret(String key, ValuePath where) {
        secretProblems.markUsed(key);
        return find(key, secrets, "secret", where);
    }

    @Override
    public Optional<Build.Secret> findBuildSecret(String key, ValuePath where) {
        buildSecretKeys.add(key);
        return find(key, secrets, "secret", where)
                .map(declared -> secretDrafts.get(key).toBuildSecret(key));
    }

    @Override
    public Optional<Declared<ConfigSpec>> findConfig(String key, ValuePath where) {
        configProblems.markUsed(key);
        return find(key, configs, "config", where);
    }

    private static <S> Optional<Declared<S>> find(
            String key, Map<String, Declared<S>> declarations, String kind, ValuePath where) {
        Declared<S> declared = declarations.get(key);
        if (declared == null) {
            where.error("undefined " + kind + " " + ProblemCollector.quote(key)
                    + ": declare it under the top-level key '" + kind + "s'");
        }
        return Optional.ofNullable(declared);
    }
}
