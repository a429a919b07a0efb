package org.skep.events;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.skep.control.Events.Event;
import org.skep.control.Stacks;
import org.skep.protocol.Annotations;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.ContentVersion;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Meta;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.store.Change;

/** Converts a change in the store to an event with swarm mode's attributes. Internal bookkeeping produces no event. */
final class EventMapper {

    private final Change change;
    private final Map<String, String> attributes = new TreeMap<>();
    /** Whether the change produces an event. */
    private boolean reportable;

    private String id;
    private String action;
    private String stack = "";

    private EventMapper(Change change) {
        this.change = change;
        this.id = change.id();
        this.action = change.created() ? "create" : change.deleted() ? "remove" : "update";
        this.reportable = change.created() || change.deleted();
    }

    /** @param now the time at which the change was applied, for changes without their own timestamp */
    static Optional<Event> of(Change change, Instant now) {
        return new EventMapper(change).event(now);
    }

    private Optional<Event> event(Instant now) {
        Message object = change.deleted() ? change.before() : change.after();
        Optional<Meta> meta = Optional.empty();
        switch (object) {
            case Node node -> {
                meta = Optional.of(node.getMeta());
                node(node);
            }
            case Service service -> {
                meta = Optional.of(service.getMeta());
                service(service);
            }
            case Task task -> {
                meta = Optional.of(task.getMeta());
                task(task);
            }
            case Network network -> {
                meta = Optional.of(network.getMeta());
                describe(network.getSpec().getAnnotations());
                reportable |= differs(Network::getSpec, network);
            }
            case Volume volume
            when HostPaths.isVolume(volume) -> {
                meta = Optional.of(volume.getMeta());
                describe(volume.getSpec().getAnnotations());
                reportable |= differs(Volume::getSpec, volume);
                if (change.before() instanceof Volume old && change.after() != null) {
                    recordIfChanged("move", movePhase(old), movePhase(volume));
                }
            }
            case Secret secret -> {
                meta = Optional.of(secret.getMeta());
                SecretSpec spec = secret.getSpec();
                describeContent(spec.getAnnotations(), secret.getContentVersion());
                // Pruning the data of an old version is not an event.
                reportable |= differs(item -> item.getSpec().getAnnotations(), secret)
                        || differs(Secret::getSpec, secret) && !spec.getData().isEmpty();
            }
            case Config config -> {
                meta = Optional.of(config.getMeta());
                ConfigSpec spec = config.getSpec();
                describeContent(spec.getAnnotations(), config.getContentVersion());
                reportable |= differs(item -> item.getSpec().getAnnotations(), config)
                        || differs(Config::getSpec, config) && !spec.getData().isEmpty();
            }
            default -> reportable = false;
        }
        if (!reportable) {
            return Optional.empty();
        }
        Instant time = change.deleted() ? now : meta.map(this::time).orElse(now);
        String type = change.kind().name().toLowerCase(Locale.ROOT);
        return Optional.of(new Event(time, type, action, id, attributes, stack));
    }

    private Instant time(Meta meta) {
        Timestamp written = change.created() ? meta.getCreatedAt() : meta.getUpdatedAt();
        return Times.instant(written);
    }

    private void describe(Annotations annotations) {
        setName(annotations.getName());
        stack = Stacks.nameOf(annotations);
    }

    private void setName(String name) {
        attributes.put("name", name);
    }

    /**
     * Reports a new version of a secret or config as an update of the first version, which is the object that users
     * see.
     */
    private void describeContent(Annotations annotations, ContentVersion version) {
        boolean first = version.getFirst().isEmpty();
        setName(first ? annotations.getName() : version.getName());
        stack = Stacks.nameOf(annotations);
        if (!first) {
            attributes.put("version", Long.toUnsignedString(version.getNumber()));
            id = version.getFirst();
            action = "update";
            reportable = change.created();
        }
    }

    private void node(Node node) {
        setName(Names.of(node));
        if (change.before() instanceof Node old && change.after() != null) {
            recordIfChanged(
                    "state",
                    lower(old.getStatus().getState()),
                    lower(node.getStatus().getState()));
            recordIfChanged(
                    "availability",
                    lower(old.getSpec().getAvailability()),
                    lower(node.getSpec().getAvailability()));
            recordIfChanged("role", role(old.getRole()), role(node.getRole()));
            recordIfChanged(
                    "desiredrole",
                    role(old.getSpec().getDesiredRole()),
                    role(node.getSpec().getDesiredRole()));
            reportable |= !old.getSpec().equals(node.getSpec());
        }
    }

    private void service(Service service) {
        describe(service.getSpec().getAnnotations());
        if (change.before() instanceof Service old && change.after() != null) {
            recordIfChanged("replicas", replicas(old.getSpec()), replicas(service.getSpec()));
            recordIfChanged("image", image(old.getSpec()), image(service.getSpec()));
            recordIfChanged(
                    "updatestate",
                    lower(old.getUpdateStatus().getState()),
                    lower(service.getUpdateStatus().getState()));
            // As in Docker, a missing status has no attribute.
            attributes.remove("updatestate.old", "unknown");
            if (attributes.remove("updatestate.new", "unknown")) {
                attributes.remove("updatestate.old");
            }
            reportable |= !old.getSpec().equals(service.getSpec());
        }
    }

    private void task(Task task) {
        setName(TaskNames.full(task));
        stack = Stacks.nameOf(task.getServiceAnnotations());
        attributes.put("service", task.getServiceAnnotations().getName());
        if (!task.getNodeId().isEmpty()) {
            attributes.put("node", task.getNodeId());
        }
        if (change.before() instanceof Task old && change.after() != null) {
            recordIfChanged(
                    "state",
                    lower(old.getStatus().getState()),
                    lower(task.getStatus().getState()));
            if (!task.getVolumeWarning().equals(old.getVolumeWarning())) {
                attributes.put("warning", task.getVolumeWarning());
            }
        }
    }

    private void recordIfChanged(String attribute, String before, String after) {
        if (!before.equals(after)) {
            attributes.put(attribute + ".old", before);
            attributes.put(attribute + ".new", after);
            reportable = true;
        }
    }

    private <T extends Message> boolean differs(Function<T, Message> part, T after) {
        @SuppressWarnings("unchecked")
        T before = (T) change.before();
        return before != null && !part.apply(before).equals(part.apply(after));
    }

    private static String movePhase(Volume volume) {
        return volume.hasMove() ? lower(volume.getMove().getPhase()) : "";
    }

    private static String replicas(ServiceSpec spec) {
        return spec.hasReplicated() ? Long.toUnsignedString(spec.getReplicated().getReplicas()) : "";
    }

    private static String image(ServiceSpec spec) {
        return spec.getTask().getContainer().getImage();
    }

    private static String role(NodeRole role) {
        return role == NodeRole.NODE_ROLE_MANAGER ? "manager" : "worker";
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
