package org.skep.itests;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.revision.Requester;
import picocli.CommandLine.Command;

/** Writes a specification for each text field, with a marker in that field. Prints the markers and their fields. */
@Command(name = "plant")
public final class PlantMarkersCommand implements ShellCommand {

    /** The first form that the leader accepts is used. */
    private static final List<String> FORMS =
            List.of("k=%s", "%s", "/%s", "node.labels.k==%s", "node.labels.%s", "127.0.0.1 %s", "{\"k\":\"%s\"}");

    private static final String FAILING_SERVICE = """
            replicated { replicas: 1 }
            task {
              restart { condition: NONE }
              container {
                image: "busybox" command: ["sh", "-c", "exec sleep 600"] stop_signal: "KILL"
                healthcheck {
                  test: ["CMD", "sh", "-c", "echo $k $0 $HOSTNAME $PWD $(cat /run/secrets/* /config); exit 1"]
                  interval { seconds: 1 } retries: 1
                }
              }
            }
            """;

    /** The other fields that a message needs, by the name of the message or of its field with the marker. */
    private static final Map<String, String> REQUIRED = Map.of(
            "Mount",
                    "type: VOLUME target: '/mount' volume_options { driver_config { name: 'local'"
                            + " options [{key: 'type' value: 'none'}, {key: 'device' value: 'none'}] } }",
            "Mount.source", "type: BIND target: '/mount'",
            "Mount.tmpfs_options", "type: TMPFS target: '/mount'",
            "SecretReference", "secret_name: 'planted' file { name: 'secret' uid: '0' gid: '0' mode: 292 }",
            "ConfigReference", "config_name: 'planted' file { name: '/config' uid: '0' gid: '0' mode: 292 }",
            "PreStartStep", "command: ['sh', '-c', 'echo $k $0 $PWD; exit 1']",
            "Device", "source: '/dev/null' target: '/dev/planted' permissions: 'r'",
            "NetworkAttachmentConfig", "target: 'planted'",
            "DiscreteGenericResource", "value: 1",
            "PortConfig", "target_port: 80 publish_mode: HOST");

    private final Control control;
    private final List<String> planted = new ArrayList<>();

    public PlantMarkersCommand(Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        plant(SecretSpec.class, "data: 'x'", spec -> control.secrets().create(spec));
        plant(ConfigSpec.class, "data: 'x'", spec -> control.configs().create(spec));
        plant(VolumeSpec.class, "", spec -> control.leader().call(leader -> leader.createVolume(spec)));
        plant(
                NetworkSpec.class,
                "driver_config { name: 'bridge' }",
                spec -> control.leader().call(leader -> leader.createNetwork(spec)));
        plant(
                ServiceSpec.class,
                FAILING_SERVICE,
                spec -> control.services().create(spec, Requester.getDefaultInstance()));
        plant(NodeSpec.class, "", spec -> {
            Node node = control.nodes().get("self");
            control.nodes()
                    .update(
                            node.getId(),
                            node.getMeta().getVersion().getIndex(),
                            node.getSpec().toBuilder().mergeFrom(spec).build());
        });
        plant(ClusterSpec.class, "annotations { name: 'default' }", spec -> {
            Cluster cluster = control.clusters().get();
            control.clusters()
                    .update(
                            cluster.getMeta().getVersion().getIndex(),
                            cluster.getSpec().toBuilder().mergeFrom(spec).build());
        });
        return Outcome.text(String.join("\n", planted));
    }

    private <T extends Message> void plant(Class<T> type, String base, Consumer<T> write) {
        Message empty = com.google.protobuf.Internal.getDefaultInstance(type);
        for (List<FieldDescriptor> path :
                textFields(empty.getDescriptorForType()).toList()) {
            String marker = "marker" + planted.size() + "x";
            Message.Builder spec =
                    merge(base, merge("annotations { name: 'planted" + planted.size() + "' }", empty.toBuilder()));
            boolean accepted = FORMS.stream()
                    .anyMatch(form -> accepts(write, type.cast(set(spec.clone(), path, form.formatted(marker)))));
            planted.add(marker + " " + type.getSimpleName()
                    + path.stream().map(field -> "." + field.getName()).collect(Collectors.joining()) + " " + accepted);
        }
    }

    private static <T> boolean accepts(Consumer<T> write, T spec) {
        try {
            write.accept(spec);
            return true;
        } catch (SkepException e) {
            return false;
        }
    }

    private static Stream<List<FieldDescriptor>> textFields(Descriptor type) {
        return type.getFields().stream().flatMap(field -> {
            if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                return textFields(field.getMessageType())
                        .map(rest ->
                                Stream.concat(Stream.of(field), rest.stream()).toList());
            }
            return field.getType() == FieldDescriptor.Type.STRING || field.getType() == FieldDescriptor.Type.BYTES
                    ? Stream.of(List.of(field))
                    : Stream.empty();
        });
    }

    private static Message set(Message.Builder message, List<FieldDescriptor> path, String text) {
        FieldDescriptor field = path.get(0);
        String type = message.getDescriptorForType().getName();
        // The engine quotes the mount option "o" in its errors.
        merge(
                message.getDescriptorForType().getOptions().getMapEntry()
                        ? "key: 'o' value: 'v'"
                        : REQUIRED.getOrDefault(type + "." + field.getName(), REQUIRED.getOrDefault(type, "")),
                message);
        Object value = field.getType() == FieldDescriptor.Type.BYTES ? ByteString.copyFromUtf8(text) : text;
        if (field.getName().equals("image")) {
            // A stored image needs no request to a registry.
            value = "skep.internal/" + text;
        }
        if (path.size() > 1) {
            value = set(
                    field.isRepeated()
                            ? message.newBuilderForField(field)
                            : ((Message) message.getField(field)).toBuilder(),
                    path.subList(1, path.size()),
                    text);
        }
        if (field.getName().equals("command")) {
            message.clearField(field);
        }
        return (field.isRepeated() ? message.addRepeatedField(field, value) : message.setField(field, value)).build();
    }

    private static Message.Builder merge(String text, Message.Builder message) {
        try {
            TextFormat.merge(text, message);
            return message;
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
    }
}
