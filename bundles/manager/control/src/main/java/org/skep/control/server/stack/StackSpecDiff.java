package org.skep.control.server.stack;

import com.google.protobuf.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.protocol.Annotations;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.protocol.stack.StackSpec;

/** Computes the differences between two stack specifications. */
final class StackSpecDiff {

    private StackSpecDiff() {}

    static List<StackChange> between(StackSpec before, StackSpec after) {
        return Stream.of(
                        of("network", before.getNetworksList(), after.getNetworksList(), NetworkSpec::getAnnotations),
                        of("volume", before.getVolumesList(), after.getVolumesList(), VolumeSpec::getAnnotations),
                        of("secret", before.getSecretsList(), after.getSecretsList(), SecretSpec::getAnnotations),
                        of("config", before.getConfigsList(), after.getConfigsList(), ConfigSpec::getAnnotations),
                        of("service", before.getServicesList(), after.getServicesList(), ServiceSpec::getAnnotations))
                .flatMap(Function.identity())
                .toList();
    }

    private static <T extends Message> Stream<StackChange> of(
            String noun, List<T> before, List<T> after, Function<T, Annotations> annotations) {
        Map<String, T> old = byName(before, annotations);
        Map<String, T> now = byName(after, annotations);
        return Stream.concat(
                now.entrySet().stream()
                        .filter(entry -> !entry.getValue().equals(old.get(entry.getKey())))
                        .map(entry -> change(noun, entry.getKey(), old.get(entry.getKey()), entry.getValue())),
                old.entrySet().stream()
                        .filter(entry -> !now.containsKey(entry.getKey()))
                        .map(entry -> change(noun, entry.getKey(), entry.getValue(), null)));
    }

    private static <T> Map<String, T> byName(List<T> specs, Function<T, Annotations> annotations) {
        Map<String, T> byName = new LinkedHashMap<>();
        specs.forEach(spec -> byName.put(annotations.apply(spec).getName(), spec));
        return byName;
    }

    private static StackChange change(String noun, String name, Message before, Message after) {
        StackChange.Builder change = StackChange.newBuilder()
                .setNoun(noun)
                .setName(name)
                .setAction(before == null ? Action.CREATE : after == null ? Action.REMOVE : Action.UPDATE);
        if (before instanceof ServiceSpec spec) {
            change.setBefore(spec);
        }
        if (after instanceof ServiceSpec spec) {
            change.setAfter(spec);
        }
        return change.build();
    }
}
