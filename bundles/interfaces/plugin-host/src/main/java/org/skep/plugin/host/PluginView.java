package org.skep.plugin.host;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.command.StackScope;
import org.skep.api.swarm.BackupInfo;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.Indexed;
import org.skep.api.swarm.ManagerHealth;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Setting;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.control.server.authz.StackView;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.service.SpecDefinition;
import org.skep.protocol.Cluster;
import org.skep.protocol.Names;
import org.skep.protocol.Secret;
import org.skep.protocol.Service;
import org.skep.protocol.TaskNames;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.rules.Dependents;
import org.skep.rules.DisabledPlugins;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.DrainRules;
import org.skep.store.Capacity;
import org.skep.store.Quorum;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Presents a state of the store to one plug-in. Objects are converted when the plug-in reads them. */
class PluginView implements SwarmView {

    final String owner;
    final View view;
    private final Quorum quorum;
    private final Instant now;

    PluginView(String owner, View view, SwarmContext context) {
        this.owner = owner;
        this.view = view;
        this.quorum = context.quorum();
        this.now = context.clock().instant();
    }

    @Override
    public String id() {
        return view.cluster().map(Cluster::getId).orElse("");
    }

    @Override
    public StackScope scope() {
        return StackView.scopeOf(view);
    }

    @Override
    public List<ServiceInfo> services() {
        return view.services().all().stream()
                .sorted(Comparator.comparing(Names::of))
                .map(this::toServiceInfo)
                .toList();
    }

    @Override
    public List<ServiceInfo> services(String stack) {
        return new Dependents(view)
                .ofStack(stack)
                .sorted(Comparator.comparing(Names::of))
                .map(this::toServiceInfo)
                .toList();
    }

    @Override
    public Indexed<ServiceInfo> servicesBy(Index<ServiceInfo> index) {
        return view.services()
                .by(new TableIndex<>(index, "", service -> index.keys(StoredServiceInfo.withoutState(service))))
                .transform(services -> services.map(this::toServiceInfo));
    }

    @Override
    public Optional<ServiceInfo> service(String idOrName) {
        return findService(idOrName).map(this::toServiceInfo);
    }

    Optional<Service> findService(String idOrName) {
        return view.services().get(idOrName).or(() -> view.services().named(idOrName));
    }

    private ServiceInfo toServiceInfo(Service service) {
        return new StoredServiceInfo(service, view, now);
    }

    @Override
    public List<TaskInfo> tasks(String serviceId) {
        return view.tasks().ofService(serviceId).stream()
                .<TaskInfo>map(task -> new StoredTaskInfo(task, view))
                .toList();
    }

    @Override
    public List<NodeInfo> nodes() {
        return view.nodes().all().stream()
                .<NodeInfo>map(node -> new StoredNodeInfo(view, node))
                .sorted(Comparator.comparing(NodeInfo::hostname))
                .toList();
    }

    @Override
    public Optional<NodeInfo> node(String id) {
        return view.nodes().get(id).map(node -> new StoredNodeInfo(view, node));
    }

    @Override
    public List<ReleaseInfo> releases() {
        return ReleaseInfos.of(Revisions.ofAllStacks(view));
    }

    @Override
    public List<ReleaseInfo> releases(String stack) {
        return ReleaseInfos.of(Revisions.of(view, Revisions.ofStack(stack)));
    }

    @Override
    public List<ServiceDefinition> replacedDefinitions() {
        return SpecsInUse.ofUnsuccessfulReleases(view)
                .<ServiceDefinition>map(SpecDefinition::new)
                .toList();
    }

    @Override
    public void requireEnabled(String bundle, String failure) {
        new DisabledPlugins(view).require(bundle, failure);
    }

    @Override
    public RestoreMode restoreMode() {
        return switch (view.cluster().orElse(Cluster.getDefaultInstance()).getRestoreMode()) {
            case NOT_RESTORING -> RestoreMode.NONE;
            case RESTORING -> RestoreMode.RESTORING;
            case REHEARSAL, UNRECOGNIZED -> RestoreMode.REHEARSAL;
        };
    }

    @Override
    public ManagerHealth managers() {
        Capacity capacity = view.capacity();
        return new ManagerHealth(
                quorum.voters(), quorum.reachable(), quorum.mayFail(), capacity.used(), capacity.limit());
    }

    @Override
    public Map<String, String> drainFailures(String nodeId) {
        return new DrainRules(view)
                .failedVolumes(nodeId).stream()
                        .collect(Collectors.toUnmodifiableMap(
                                Names::of, volume -> volume.getMove().getError()));
    }

    @Override
    public Map<String, String> blockedTasks(String nodeId) {
        return new DrainRules(view)
                .blockedTasks(nodeId).stream()
                        .collect(Collectors.toUnmodifiableMap(
                                TaskNames::of, task -> task.getDrainFailure().getError(), (one, other) -> one));
    }

    @Override
    public List<BackupInfo> backups() {
        return BackupInfos.of(view.volumes().all().stream());
    }

    @Override
    public Optional<BackupInfo> backup(String volume) {
        return BackupInfos.of(view
                        .volumes()
                        .named(volume)
                        .filter(found -> Names.of(found).equals(volume))
                        .stream())
                .stream()
                .findFirst();
    }

    @Override
    public Optional<SecretValue> secret(String name) {
        ContentReader<Secret> secrets = new ContentReader<>(ContentKind.SECRET, view);
        return secrets.firstVersions()
                .named(name)
                .map(first -> new SecretValue(secrets.newest(first).data().toStringUtf8()));
    }

    @Override
    public <T extends Record> List<Resource<T>> resources(ResourceType<T> type) {
        return listResources(PluginResources.prefix(owner, type.kind())).stream()
                .map(resource -> PluginResources.decode(resource, type))
                .toList();
    }

    @Override
    public <T extends Record> Indexed<T> resourcesBy(ResourceType<T> type, Index<T> index) {
        Function<PluginResource, T> value =
                resource -> PluginResources.decode(resource, type).value();
        return view.pluginResources()
                .by(new TableIndex<>(index, PluginResources.prefix(owner, type.kind()), value.andThen(index::keys)))
                .transform(resources -> resources.map(value));
    }

    @Override
    public SwarmChanges changesSince(Optional<SwarmChanges.Position> earlier) {
        return new PluginChanges(this, earlier);
    }

    List<PluginResource> listResources(String prefix) {
        return view.pluginResources().withIdPrefix(prefix);
    }

    @Override
    public <T extends Record> Optional<Resource<T>> resource(ResourceType<T> type, String name) {
        return findResource(PluginResources.id(owner, type.kind(), name))
                .map(resource -> PluginResources.decode(resource, type));
    }

    Optional<PluginResource> findResource(String id) {
        return view.pluginResources().get(id);
    }

    @Override
    public String setting(Setting setting) {
        return findResource(PluginResources.id(owner, PluginResources.SETTING, setting.name()))
                .map(PluginResource::getValue)
                .map(value -> value.hasSecret() ? value.getSecret() : value.getText())
                .orElse(setting.defaultValue());
    }
}
