package org.skep.plugin.host;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmView;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.FirstVersionTable;
import org.skep.control.server.content.StoredContent;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Secret;
import org.skep.protocol.Service;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.revision.Revision;
import org.skep.rules.Revisions;
import org.skep.store.Kind;
import org.skep.store.Position.Changed;
import org.skep.store.View;

/** Presents the differences between two states of the store to one plug-in. */
final class PluginChanges implements SwarmChanges {

    private static final List<Kind> KINDS =
            List.of(Kind.SERVICE, Kind.TASK, Kind.NODE, Kind.VOLUME, Kind.SECRET, Kind.REVISION, Kind.PLUGIN_RESOURCE);

    private record StorePosition(org.skep.store.Position position, RestoreMode restoreMode) implements Position {}

    private final PluginView plugin;
    private final View view;
    private final StorePosition position;
    private final Map<Kind, Set<Changed>> changes = new EnumMap<>(Kind.class);
    private final boolean complete;

    PluginChanges(PluginView plugin, Optional<Position> earlier) {
        this.plugin = plugin;
        view = plugin.view;
        position = new StorePosition(view.position(), plugin.restoreMode());
        earlier.map(StorePosition.class::cast)
                .filter(before -> before.restoreMode() == position.restoreMode())
                .ifPresent(before -> KINDS.forEach(kind -> position.position()
                        .changesSince(before.position(), kind)
                        .ifPresent(found -> changes.put(kind, found))));
        String settings = PluginResources.prefix(plugin.owner, PluginResources.SETTING);
        complete = changes.size() < KINDS.size()
                || changes.get(Kind.PLUGIN_RESOURCE).stream()
                        .anyMatch(resource -> resource.id().startsWith(settings));
    }

    @Override
    public SwarmView view() {
        return plugin;
    }

    @Override
    public Position position() {
        return position;
    }

    @Override
    public boolean complete() {
        return complete;
    }

    @Override
    public Set<String> serviceIds() {
        return toSet(complete ? view.services().all().stream().map(Service::getId) : ids(Kind.SERVICE));
    }

    @Override
    public Set<String> serviceNames() {
        return toSet(complete ? view.services().all().stream().map(Names::of) : names(Kind.SERVICE));
    }

    @Override
    public Set<String> serviceIdsOfTasks() {
        return complete ? serviceIds() : toSet(names(Kind.TASK));
    }

    @Override
    public Set<String> nodeIds() {
        return toSet(complete ? view.nodes().all().stream().map(Node::getId) : ids(Kind.NODE));
    }

    @Override
    public Set<String> volumeNames() {
        return toSet(
                complete
                        ? view.volumes().all().stream()
                                .filter(HostPaths::isVolume)
                                .map(Names::of)
                        : changes.get(Kind.VOLUME).stream()
                                .filter(changed -> !HostPaths.isRecordId(changed.id()))
                                .map(Changed::name));
    }

    /** Only the first version of a secret has the name. */
    @Override
    public Set<String> secretNames() {
        FirstVersionTable<Secret> secrets = new ContentReader<>(ContentKind.SECRET, view).firstVersions();
        return toSet(
                complete
                        ? secrets.all().stream().map(StoredContent::name)
                        : Stream.concat(
                                names(Kind.SECRET),
                                ids(Kind.SECRET)
                                        .flatMap(id -> secrets.get(id).stream())
                                        .map(StoredContent::name)));
    }

    @Override
    public Set<String> stackNames() {
        Stream<String> ids = complete ? Revisions.ofAllStacks(view).stream().map(Revision::getId) : ids(Kind.REVISION);
        return toSet(ids.filter(id -> id.startsWith(Revisions.ofStack(""))).map(Revisions::stackOf));
    }

    @Override
    public Set<String> resourceNames(ResourceType<?> type) {
        String prefix = PluginResources.prefix(plugin.owner, type.kind());
        Stream<String> ids = complete
                ? view.pluginResources().withIdPrefix(prefix).stream().map(PluginResource::getId)
                : ids(Kind.PLUGIN_RESOURCE);
        return toSet(ids.filter(id -> id.startsWith(prefix)).map(id -> id.substring(prefix.length())));
    }

    private Stream<String> ids(Kind kind) {
        return changes.get(kind).stream().map(Changed::id);
    }

    private Stream<String> names(Kind kind) {
        return changes.get(kind).stream().map(Changed::name);
    }

    private static Set<String> toSet(Stream<String> keys) {
        return keys.filter(key -> !key.isEmpty()).collect(Collectors.toUnmodifiableSet());
    }
}
