package org.skep.stacks;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.util.Sha256;
import org.skep.control.Stacks;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.service.RollbackTarget;
import org.skep.protocol.Annotations;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.HostPaths;
import org.skep.protocol.ImageName;
import org.skep.protocol.Names;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.store.View;

/** Converts the objects of a stack to a map, so that one comparison covers all kinds of objects. */
final class StackObjects {
    static final List<String> NOUNS = List.of("network", "volume", "secret", "config", "service");

    /** @param noun the kind of the object, as in a {@link StackChange} */
    record Key(String noun, String name) {
        static Key service(String name) {
            return new Key("service", name);
        }

        StackChange note(String predicate) {
            return StackChange.newBuilder()
                    .setNote(noun + " " + name + " " + predicate)
                    .build();
        }

        boolean isService() {
            return noun.equals("service");
        }

        boolean isContent() {
            return noun.equals("secret") || noun.equals("config");
        }
    }

    private StackObjects() {}

    static Map<Key, Message> of(StackSpec stack) {
        Map<Key, Message> objects = new LinkedHashMap<>();
        for (String noun : NOUNS) {
            for (Object element : (List<?>) stack.getField(field(noun))) {
                Message spec = (Message) element;
                Annotations annotations =
                        (Annotations) spec.getField(spec.getDescriptorForType().findFieldByName("annotations"));
                objects.put(new Key(noun, annotations.getName()), spec);
            }
        }
        return objects;
    }

    static StackSpec toSpec(Map<Key, Message> objects) {
        StackSpec.Builder stack = StackSpec.newBuilder();
        objects.forEach((key, spec) -> stack.addRepeatedField(field(key.noun()), spec));
        return stack.build();
    }

    private static FieldDescriptor field(String noun) {
        return StackSpec.getDescriptor().findFieldByName(noun + "s");
    }

    /** Returns the stack's objects, with the specification of the old tasks for each unfinished update. */
    static Map<Key, Message> serving(StackMembers members) {
        View view = members.view();
        StackSpec.Builder stack = StackSpec.newBuilder();
        (members.isWholeSwarm() ? view.networks().all() : members.networks())
                .stream()
                        .filter(network -> !network.getPendingDelete())
                        .forEach(network -> stack.addNetworks(network.getSpec()));
        (members.isWholeSwarm() ? view.volumes().all() : members.volumes())
                .stream()
                        .filter(volume -> HostPaths.isVolume(volume) && !volume.getPendingDelete())
                        .map(Volume::getSpec)
                        .forEach(stack::addVolumes);
        newest(ContentKind.SECRET, members).forEach(secret -> stack.addSecrets(secret.getSpec()));
        newest(ContentKind.CONFIG, members).forEach(config -> stack.addConfigs(config.getSpec()));
        (members.isWholeSwarm() ? view.services().all() : members.services())
                .stream()
                        .filter(service -> !service.getPendingDelete())
                        .map(service -> withNetworkNames(
                                RollbackTarget.serving(view, service).getSpec(), view))
                        // The command of a one-off service must not run again.
                        .filter(spec -> !spec.getAnnotations().containsLabels(Stacks.ONE_OFF_LABEL))
                        .sorted(Comparator.comparing(
                                spec -> spec.getAnnotations().getName()))
                        .forEach(stack::addServices);
        return of(stack.build());
    }

    private static <T extends Message> Stream<T> newest(ContentKind<T> kind, StackMembers members) {
        ContentReader<T> reader = new ContentReader<>(kind, members.view());
        return (members.isWholeSwarm() ? reader.firstVersions().all() : members.contents(kind))
                .stream().map(first -> first.mergedWith(reader.newest(first))).map(kind.write());
    }

    /** Compares the tasks, apart from forced restarts and the versions of secrets and configs. */
    static boolean settingsDiffer(ServiceSpec one, ServiceSpec other) {
        return Stream.of(one, other)
                        .map(spec -> ImageName.tagged(
                                        ContentKind.withoutVersionIds(spec).getTask())
                                .toBuilder()
                                .clearForceUpdate()
                                .build())
                        .distinct()
                        .count()
                > 1;
    }

    /** A network that is created again has another ID. */
    static ServiceSpec withNetworkNames(ServiceSpec spec, View view) {
        ServiceSpec.Builder named = spec.toBuilder();
        named.getTaskBuilder()
                .getNetworksBuilderList()
                .forEach(network ->
                        view.networks().get(network.getTarget()).map(Names::of).ifPresent(network::setTarget));
        return named.build();
    }

    /** Reduces a secret or config to its name and the digest of its data. */
    static Message digest(Message object) {
        if (object instanceof SecretSpec secret) {
            return secret.toBuilder()
                    .setAnnotations(nameOnly(secret.getAnnotations()))
                    .setData(digest(secret.getData()))
                    .build();
        }
        return object instanceof ConfigSpec config
                ? config.toBuilder()
                        .setAnnotations(nameOnly(config.getAnnotations()))
                        .setData(digest(config.getData()))
                        .build()
                : object;
    }

    private static ByteString digest(ByteString data) {
        return ByteString.copyFrom(Sha256.of(data.toByteArray()));
    }

    private static Annotations nameOnly(Annotations annotations) {
        return Annotations.newBuilder().setName(annotations.getName()).build();
    }

    static Map<String, ByteString> secretData(StackSpec stack) {
        return stack.getSecretsList().stream()
                .collect(Collectors.toMap(
                        secret -> secret.getAnnotations().getName(), SecretSpec::getData, (first, last) -> last));
    }
}
