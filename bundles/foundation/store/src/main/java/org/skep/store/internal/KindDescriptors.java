package org.skep.store.internal;

import com.google.protobuf.Message;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.protocol.Cluster;
import org.skep.protocol.Config;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.Secret;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.store.ChangeAction;
import org.skep.protocol.store.ObjectChange;
import org.skep.store.Kind;

/** The descriptor of each {@link Kind}, in declaration order. */
final class KindDescriptors {

    private static final List<KindDescriptor<?>> ALL = inOrder(
            new KindDescriptor<>(
                    Kind.CLUSTER,
                    Cluster.class,
                    Cluster::getId,
                    Cluster::getMeta,
                    (object, meta) -> object.toBuilder().setMeta(meta).build(),
                    object -> object.getSpec().getAnnotations().getName(),
                    true,
                    id -> Cluster.newBuilder().setId(id).build(),
                    ObjectChange::getCluster,
                    ObjectChange.Builder::setCluster),
            new KindDescriptor<>(
                    Kind.NODE,
                    Node.class,
                    Node::getId,
                    Node::getMeta,
                    (object, meta) -> object.toBuilder().setMeta(meta).build(),
                    KindDescriptors::nodeName,
                    false,
                    id -> Node.newBuilder().setId(id).build(),
                    ObjectChange::getNode,
                    ObjectChange.Builder::setNode),
            new KindDescriptor<>(
                    Kind.SERVICE,
                    Service.class,
                    Service::getId,
                    Service::getMeta,
                    (object, meta) -> object.toBuilder().setMeta(meta).build(),
                    object -> object.getSpec().getAnnotations().getName(),
                    true,
                    id -> Service.newBuilder().setId(id).build(),
                    ObjectChange::getService,
                    ObjectChange.Builder::setService),
            new KindDescriptor<>(
                    Kind.TASK,
                    Task.class,
                    Task::getId,
                    Task::getMeta,
                    (object, meta) -> object.toBuilder().setMeta(meta).build(),
                    object -> object.getAnnotations().getName(),
                    false,
                    id -> Task.newBuilder().setId(id).build(),
                    ObjectChange::getTask,
                    ObjectChange.Builder::setTask),
            new KindDescriptor<>(
                    Kind.NETWORK,
                    Network.class,
                    Network::getId,
                    Network::getMeta,
                    (object, meta) -> object.toBuilder().setMeta(meta).build(),
                    object -> object.getSpec().getAnnotations().getName(),
                    true,
                    id -> Network.newBuilder().setId(id).build(),
                    ObjectChange::getNetwork,
                    ObjectChange.Builder::setNetwork),
            new KindDescriptor<>(
                    Kind.VOLUME,
                    Volume.class,
                    Volume::getId,
                    Volume::getMeta,
                    (object, meta) -> object.toBuilder().setMeta(meta).build(),
                    object -> object.getSpec().getAnnotations().getName(),
                    true,
                    id -> Volume.newBuilder().setId(id).build(),
                    ObjectChange::getVolume,
                    ObjectChange.Builder::setVolume),
            new KindDescriptor<>(
                    Kind.SECRET,
                    Secret.class,
                    Secret::getId,
                    Secret::getMeta,
                    (object, meta) -> object.toBuilder().setMeta(meta).build(),
                    object -> object.getSpec().getAnnotations().getName(),
                    true,
                    id -> Secret.newBuilder().setId(id).build(),
                    ObjectChange::getSecret,
                    ObjectChange.Builder::setSecret),
            new KindDescriptor<>(
                    Kind.CONFIG,
                    Config.class,
                    Config::getId,
                    Config::getMeta,
                    (object, meta) -> object.toBuilder().setMeta(meta).build(),
                    object -> object.getSpec().getAnnotations().getName(),
                    true,
                    id -> Config.newBuilder().setId(id).build(),
                    ObjectChange::getConfig,
                    ObjectChange.Builder::setConfig),
            new KindDescriptor<>(
                    Kind.REVISION,
                    Revision.class,
                    Revision::getId,
                    Revision::getMeta,
                    (object, meta) -> object.toBuilder().setMeta(meta).build(),
                    object -> "",
                    false,
                    id -> Revision.newBuilder().setId(id).build(),
                    ObjectChange::getRevision,
                    ObjectChange.Builder::setRevision),
            new KindDescriptor<>(
                    Kind.PLUGIN_RESOURCE,
                    PluginResource.class,
                    PluginResource::getId,
                    PluginResource::getMeta,
                    (object, meta) -> object.toBuilder().setMeta(meta).build(),
                    object -> "",
                    false,
                    id -> PluginResource.newBuilder().setId(id).build(),
                    ObjectChange::getPluginResource,
                    ObjectChange.Builder::setPluginResource));

    private static final Map<Class<?>, KindDescriptor<?>> BY_TYPE =
            ALL.stream().collect(Collectors.toUnmodifiableMap(KindDescriptor::type, Function.identity()));

    private KindDescriptors() {}

    static KindDescriptor<?> of(Kind kind) {
        return ALL.get(kind.ordinal());
    }

    static KindDescriptor<?> of(Message object) {
        KindDescriptor<?> descriptor = BY_TYPE.get(object.getClass());
        if (descriptor == null) {
            throw new IllegalArgumentException(
                    "not an object of the cluster: " + object.getClass().getName());
        }
        return descriptor;
    }

    /**
     * @throws IllegalArgumentException if this version does not support the change; skipping it would make the replicas
     *     diverge
     */
    static KindDescriptor<?> of(ObjectChange change) {
        if (change.getAction() == ChangeAction.UNRECOGNIZED) {
            throw unsupportedChange();
        }
        return of(
                switch (change.getObjectCase()) {
                    case NODE -> Kind.NODE;
                    case SERVICE -> Kind.SERVICE;
                    case TASK -> Kind.TASK;
                    case NETWORK -> Kind.NETWORK;
                    case SECRET -> Kind.SECRET;
                    case CONFIG -> Kind.CONFIG;
                    case CLUSTER -> Kind.CLUSTER;
                    case VOLUME -> Kind.VOLUME;
                    case REVISION -> Kind.REVISION;
                    case PLUGIN_RESOURCE -> Kind.PLUGIN_RESOURCE;
                    case OBJECT_NOT_SET -> throw unsupportedChange();
                });
    }

    private static IllegalArgumentException unsupportedChange() {
        return new IllegalArgumentException("this change requires a newer version of Skep: upgrade this node");
    }

    private static String nodeName(Node node) {
        String hostname = node.getDescription().getHostname();
        return hostname.isEmpty() ? node.getSpec().getAnnotations().getName() : hostname;
    }

    private static List<KindDescriptor<?>> inOrder(KindDescriptor<?>... descriptors) {
        for (Kind kind : Kind.values()) {
            if (descriptors[kind.ordinal()].kind() != kind) {
                throw new IllegalStateException("no descriptor for " + kind);
            }
        }
        return List.copyOf(Arrays.asList(descriptors));
    }

    /** Returns nothing if the message is not an object of the cluster. */
    static Optional<KindDescriptor<?>> find(Message message) {
        return Optional.ofNullable(BY_TYPE.get(message.getClass()));
    }
}
