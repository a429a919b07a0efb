package org.skep.stacks;

import com.google.protobuf.Message;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.protocol.stack.StackSpec;

/** Computes the differences between two stack specifications. */
final class StackSpecDiff {

    private StackSpecDiff() {}

    static List<StackChange> between(StackSpec before, StackSpec after) {
        Map<StackObjects.Key, Message> old = StackObjects.of(before);
        Map<StackObjects.Key, Message> now = StackObjects.of(after);
        return Stream.concat(now.keySet().stream(), old.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(old.get(key), now.get(key)))
                .sorted(Comparator.comparingInt(key -> StackObjects.NOUNS.indexOf(key.noun())))
                .map(key -> change(key.noun(), key.name(), old.get(key), now.get(key)))
                .toList();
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
