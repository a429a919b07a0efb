package org.skep.docker.json;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.skep.protocol.Meta;
import org.skep.protocol.Times;
import org.skep.template.Bytes;
import org.skep.template.Nanoseconds;

/** A builder for JSON objects. */
public final class Tree {

    private static final ClassValue<List<String>> ENUM_NAMES = new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            return enumNames(type);
        }
    };

    private final Map<String, Object> fields = new LinkedHashMap<>();

    public Tree put(String name, Object value) {
        fields.put(name, value);
        return this;
    }

    /** Adds a field unless its value is empty. */
    public Tree some(String name, Object value) {
        return isEmpty(value) ? this : put(name, value);
    }

    /** Returns whether the value is null, zero, false, or an empty string, list or object. */
    public static boolean isEmpty(Object value) {
        return value == null
                || (value instanceof String || value instanceof Bytes)
                        && value.toString().isEmpty()
                || value instanceof Number number && number.doubleValue() == 0
                || Boolean.FALSE.equals(value)
                || value instanceof Collection<?> list && list.isEmpty()
                || value instanceof Map<?, ?> map && map.isEmpty();
    }

    /** Returns the nested object at a path, creating it if necessary. */
    Tree at(List<String> path) {
        Tree tree = this;
        for (String segment : path) {
            tree = (Tree) tree.fields.computeIfAbsent(segment, name -> new Tree());
        }
        return tree;
    }

    /** Splits a path such as {@code TaskTemplate.ContainerSpec}. */
    static List<String> splitPath(String path) {
        return path.isEmpty() ? List.of() : List.of(path.split("\\."));
    }

    /** Adds a field only if {@code present} is true. */
    public <T> Tree has(boolean present, String name, T message, Function<T, ?> toJson) {
        return present ? put(name, toJson.apply(message)) : this;
    }

    /** Returns the object. The builder must not be used afterwards. */
    public Map<String, Object> build() {
        fields.replaceAll((name, value) -> value instanceof Tree tree ? tree.build() : value);
        return Collections.unmodifiableMap(fields);
    }

    /** Starts the JSON of a swarm object with its ID, version and timestamps. */
    public static Tree object(String id, Meta meta) {
        return new Tree()
                .put("ID", id)
                .put(
                        "Version",
                        new Tree().put("Index", meta.getVersion().getIndex()).build())
                .put("CreatedAt", time(meta.getCreatedAt()))
                .put("UpdatedAt", time(meta.getUpdatedAt()));
    }

    public static <T> List<Object> list(List<T> items, Function<T, ?> toJson) {
        return items.stream().<Object>map(toJson).toList();
    }

    public static Map<String, String> sorted(Map<String, String> map) {
        return new TreeMap<>(map);
    }

    public static String time(Timestamp timestamp) {
        return Times.instant(timestamp).toString();
    }

    public static Nanoseconds nanos(Duration duration) {
        return new Nanoseconds(Times.duration(duration).toNanos());
    }

    /** Returns an enum constant as the Docker API spells it, such as {@code stop-first}. */
    public static String word(Enum<?> constant) {
        return ENUM_NAMES.get(constant.getDeclaringClass()).get(constant.ordinal());
    }

    /**
     * Returns the API names of an enum's constants, by ordinal. A type name prefix is removed, so
     * {@code NODE_ROLE_WORKER} becomes {@code worker}.
     */
    private static List<String> enumNames(Class<?> type) {
        String prefix =
                type.getSimpleName().replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT) + "-";
        return Arrays.stream(type.getEnumConstants())
                .map(constant ->
                        ((Enum<?>) constant).name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .map(word -> word.startsWith(prefix) ? word.substring(prefix.length()) : word)
                .toList();
    }
}
