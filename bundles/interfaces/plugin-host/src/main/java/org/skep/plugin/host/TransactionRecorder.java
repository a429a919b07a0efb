package org.skep.plugin.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Meta;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.extension.PluginEvent;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.extension.PluginTransaction;
import org.skep.protocol.extension.PluginValues;
import org.skep.protocol.extension.PluginWrite;
import org.skep.rules.CheckedUpdates;
import org.skep.store.View;

/** Records the writes of a plug-in, and the versions of the objects that the writes depend on. Not thread-safe. */
final class TransactionRecorder extends PluginView implements SwarmTransaction {

    private static final int MAX_NAME_LENGTH = 255;
    private static final Pattern ACTION = Pattern.compile("[a-z][a-z0-9_-]{0,62}");

    private final PluginTransaction.Builder transaction = PluginTransaction.newBuilder();

    /** The resources that differ from the view, by ID. An empty value is a deletion. */
    private final Map<String, Optional<PluginResource>> changedResources = new TreeMap<>();

    private final Map<String, Long> startedRuns = new HashMap<>();
    private boolean finished;

    TransactionRecorder(String owner, View view, SwarmContext context) {
        super(owner, view, context);
    }

    /** Returns the recorded transaction, and rejects further writes. */
    PluginTransaction.Builder finish() {
        finished = true;
        PluginTransaction.Builder result = transaction.clone().setOwner(owner);
        changedResources.forEach((id, resource) -> {
            PluginWrite.Builder write = result.addWritesBuilder();
            resource.ifPresentOrElse(write::setPut, () -> write.setDelete(id));
        });
        return result;
    }

    @Override
    Optional<Service> findService(String idOrName) {
        Optional<Service> service = super.findService(idOrName);
        transaction.putServiceVersions(
                service.map(Service::getId).orElse(idOrName), version(service.map(Service::getMeta)));
        return service;
    }

    @Override
    public Optional<NodeInfo> node(String id) {
        transaction.putNodeVersions(id, version(view.nodes().get(id).map(Node::getMeta)));
        return super.node(id);
    }

    @Override
    Optional<PluginResource> findResource(String id) {
        return changedResources.getOrDefault(id, readStored(id));
    }

    private Optional<PluginResource> readStored(String id) {
        Optional<PluginResource> stored = super.findResource(id);
        transaction.putResourceVersions(id, version(stored.map(PluginResource::getMeta)));
        return stored;
    }

    private static long version(Optional<Meta> meta) {
        return meta.map(present -> present.getVersion().getIndex()).orElse(0L);
    }

    @Override
    List<PluginResource> listResources(String prefix) {
        Map<String, Optional<PluginResource>> byId = new TreeMap<>(changedResources);
        byId.keySet().removeIf(id -> !id.startsWith(prefix));
        super.listResources(prefix).forEach(stored -> byId.putIfAbsent(stored.getId(), Optional.of(stored)));
        return byId.values().stream().flatMap(Optional::stream).toList();
    }

    @Override
    public <T extends Record> void put(ResourceType<T> type, String name, T value) {
        checkName(type, name);
        PluginResource resource = PluginResources.newBuilder(owner, type.kind(), name)
                .setValue(PluginValues.encode(type.valueType().cast(value)))
                .setDelivered(type.delivered())
                .build();
        change(resource.getId(), Optional.of(resource));
    }

    private static void checkName(ResourceType<?> type, String name) {
        if (name.isEmpty()
                || name.length() > MAX_NAME_LENGTH
                || name.codePoints()
                        .anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
            throw SkepException.user(
                    "INVALID_NAME",
                    "invalid " + type.kind() + " name \"" + ErrorValues.sanitize(name) + "\"",
                    "use 1 to " + MAX_NAME_LENGTH + " characters, without control characters");
        }
    }

    @Override
    public void delete(ResourceType<?> type, String name) {
        change(PluginResources.id(owner, type.kind(), name), Optional.empty());
    }

    private void change(String id, Optional<PluginResource> resource) {
        checkOpen();
        if (readStored(id).map(stored -> stored.toBuilder().clearMeta().build()).equals(resource)) {
            changedResources.remove(id);
        } else {
            changedResources.put(id, resource);
        }
    }

    @Override
    public void setLabel(String serviceId, String key, Optional<String> value) {
        PluginWrite.SetLabel.Builder label = PluginWrite.SetLabel.newBuilder()
                .setServiceId(requireService(serviceId).getId())
                .setKey(key);
        value.ifPresent(label::setValue);
        add(PluginWrite.newBuilder().setSetLabel(label));
    }

    @Override
    public void setImageDigest(String serviceId, String digest) {
        add(PluginWrite.newBuilder()
                .setSetImageDigest(PluginWrite.SetImageDigest.newBuilder()
                        .setServiceId(requireService(serviceId).getId())
                        .setDigest(digest)));
    }

    @Override
    public void scale(String serviceId, long replicas, ServiceOption option) {
        if (replicas < 0) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "cannot scale a service to " + replicas + " replicas", "use 0 or more");
        }
        add(PluginWrite.newBuilder()
                .setScale(PluginWrite.Scale.newBuilder()
                        .setServiceId(requireService(serviceId).getId())
                        .setReplicas(replicas)
                        .setOptionLabel(option.label())));
    }

    @Override
    public long startRun(String serviceId, String trigger) {
        Service job = requireService(serviceId);
        add(PluginWrite.newBuilder()
                .setStartRun(PluginWrite.StartRun.newBuilder()
                        .setServiceId(job.getId())
                        .setTrigger(trigger)));
        return job.getJobStatus().getJobIteration().getIndex() + startedRuns.merge(job.getId(), 1L, Long::sum);
    }

    @Override
    public void stopRun(String serviceId, long number, boolean failed, String reason) {
        add(PluginWrite.newBuilder()
                .setStopRun(PluginWrite.StopRun.newBuilder()
                        .setServiceId(requireService(serviceId).getId())
                        .setNumber(number)
                        .setFailed(failed)
                        .setReason(reason)));
    }

    @Override
    public void passCheck(String serviceId, ServiceOption check) {
        decide(serviceId, PluginWrite.DecideUpdate.newBuilder().setPass(CheckedUpdates.checkName(check.label())));
    }

    @Override
    public void failUpdate(String serviceId, String reason) {
        decide(serviceId, PluginWrite.DecideUpdate.newBuilder().setFail(reason));
    }

    @Override
    public void promote(String serviceId) {
        decide(serviceId, PluginWrite.DecideUpdate.newBuilder().setPromote(true));
    }

    private void decide(String serviceId, PluginWrite.DecideUpdate.Builder decision) {
        add(PluginWrite.newBuilder()
                .setDecideUpdate(decision.setServiceId(requireService(serviceId).getId())));
    }

    @Override
    public void event(String action, String name, Map<String, String> attributes) {
        if (!ACTION.matcher(action).matches()) {
            throw new IllegalArgumentException("invalid event action \"" + ErrorValues.sanitize(action) + "\"");
        }
        add(PluginWrite.newBuilder()
                .setEvent(
                        PluginEvent.newBuilder().setAction(action).setName(name).putAllAttributes(attributes)));
    }

    private Service requireService(String id) {
        return findService(id).orElseThrow(() -> ControlErrors.notFound("service", id));
    }

    private void add(PluginWrite.Builder write) {
        checkOpen();
        transaction.addWrites(write);
    }

    private void checkOpen() {
        if (finished) {
            throw new IllegalStateException("the transaction has ended");
        }
    }
}
