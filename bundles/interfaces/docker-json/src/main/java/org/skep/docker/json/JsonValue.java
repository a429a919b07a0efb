package org.skep.docker.json;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.value.ValueException;
import org.skep.template.Bytes;
import org.skep.template.Nanoseconds;

/** A parsed JSON value and its path in the document, which error messages include. */
public final class JsonValue {

    private static final BigInteger MAX_UNSIGNED =
            BigInteger.ONE.shiftLeft(Long.SIZE).subtract(BigInteger.ONE);

    private final JsonValue parent;

    /** The field name or list index, such as {@code [0]}, of this value in its parent. */
    private final String name;

    private final Object value;

    private JsonValue(JsonValue parent, String name, Object value) {
        this.parent = parent;
        this.name = name;
        this.value = value;
    }

    /** @param value maps, lists, strings, numbers, booleans or null */
    public static JsonValue of(Object value) {
        return new JsonValue(null, "", value);
    }

    /** Returns a field of an object, ignoring the case of its name. Returns empty if the field is missing or null. */
    public Optional<JsonValue> get(String field) {
        return Optional.ofNullable(find(field));
    }

    /** Returns the value at a path such as {@code TaskTemplate.ContainerSpec}. */
    public Optional<JsonValue> at(String path) {
        return Optional.ofNullable(find(Tree.splitPath(path)));
    }

    /**
     * Like {@link #get}, but returns null for a missing field. This avoids allocations when parsing a spec, in which
     * most fields are missing.
     */
    JsonValue find(String field) {
        Map.Entry<String, Object> found = null;
        for (Map.Entry<String, Object> entry : object().entrySet()) {
            if (entry.getKey().equalsIgnoreCase(field) && entry.getValue() != null) {
                found = entry;
            }
        }
        return found == null ? null : new JsonValue(this, found.getKey(), found.getValue());
    }

    /** Returns the value at a path, or null. */
    JsonValue find(List<String> path) {
        JsonValue found = this;
        for (int i = 0; i < path.size() && found != null; i++) {
            found = found.find(path.get(i));
        }
        return found;
    }

    /** Rejects a field that Docker supports and Skep does not, unless the field is empty. */
    public void refuse(String path) {
        at(path).filter(requested -> !requested.isEmpty()).ifPresent(requested -> {
            throw SkepException.user(ErrorCodes.NOT_SUPPORTED, requested.path() + " is not supported yet", "");
        });
    }

    /** Returns whether the value is an empty string, zero, false, or an object or list of only such values. */
    public boolean isEmpty() {
        return isEmpty(value);
    }

    /** Returns the underlying map, list, string, number, boolean or null. */
    public Object value() {
        return value;
    }

    /** Returns the value as a string. */
    public String text() {
        if (value instanceof String || value instanceof Bytes) {
            return value.toString();
        }
        throw wrong("is not a string");
    }

    /** Returns the value as a boolean. */
    public boolean flag() {
        if (value instanceof Boolean flag) {
            return flag;
        }
        throw wrong("is not true or false");
    }

    /** Returns the value as an integer, which must be in the given inclusive range. */
    public long between(long min, long max) {
        if (isInteger() && ((Number) value).longValue() >= min && ((Number) value).longValue() <= max) {
            return ((Number) value).longValue();
        }
        throw wrong("is not an integer from " + min + " to " + max);
    }

    /** Returns the value as an unsigned 64-bit integer. */
    public long count() {
        if (isInteger() && ((Number) value).longValue() >= 0) {
            return ((Number) value).longValue();
        }
        if (value instanceof BigInteger number && number.signum() > 0 && number.compareTo(MAX_UNSIGNED) <= 0) {
            return number.longValue();
        }
        throw wrong("is not an integer from 0 to " + MAX_UNSIGNED);
    }

    /** Returns the value as a floating-point number. */
    public double decimal() {
        if (value instanceof Number number) {
            return number.doubleValue();
        }
        throw wrong("is not a number");
    }

    /** Returns the enum constant that {@link Tree#word} spells this way, ignoring case. */
    public <E extends Enum<E>> E word(Class<E> type) {
        String text = text();
        List<E> constants = Arrays.stream(type.getEnumConstants())
                .filter(constant -> !constant.name().equals("UNRECOGNIZED"))
                .toList();
        return constants.stream()
                .filter(constant -> Tree.word(constant).equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> wrong(
                        "is not one of " + constants.stream().map(Tree::word).collect(Collectors.joining(", "))));
    }

    /** Decodes standard or URL-safe Base64. The error omits the value, which may be a secret. */
    public ByteString bytes() {
        try {
            return ByteString.copyFrom(
                    Base64.getDecoder().decode(text().replace('-', '+').replace('_', '/')));
        } catch (IllegalArgumentException e) {
            throw SkepException.user("INVALID_ARGUMENT", path() + " is not Base64", "");
        }
    }

    public <T> List<T> list(Function<JsonValue, T> element) {
        if (!(value instanceof List<?> list)) {
            throw wrong("is not a list");
        }
        List<T> elements = new ArrayList<>();
        for (Object each : list) {
            elements.add(element.apply(new JsonValue(this, "[" + elements.size() + "]", each)));
        }
        return elements;
    }

    /** Returns an object with arbitrary keys and string values as a map. */
    public Map<String, String> labels() {
        Map<String, String> labels = new LinkedHashMap<>();
        object().forEach((key, text) -> labels.put(key, text == null ? "" : new JsonValue(this, key, text).text()));
        return labels;
    }

    /**
     * Returns a validation error that names the path and the value.
     *
     * @param reason follows the value in the message, such as {@code is not a string}
     */
    public SkepException wrong(String reason) {
        String description = value instanceof Map
                ? "an object"
                : value instanceof List ? "a list" : "'" + ValueException.shown(String.valueOf(value)) + "'";
        String path = path();
        return SkepException.user(
                "INVALID_ARGUMENT", (path.isEmpty() ? "" : path + ": ") + description + " " + reason, "");
    }

    private boolean isInteger() {
        return value instanceof Long || value instanceof Integer || value instanceof Nanoseconds;
    }

    @SuppressWarnings("unchecked")
    private Map<String, Object> object() {
        if (value instanceof Map) {
            return (Map<String, Object>) value;
        }
        throw wrong("is not an object");
    }

    private static boolean isEmpty(Object value) {
        return Tree.isEmpty(value)
                || value instanceof Map<?, ?> map && map.values().stream().allMatch(JsonValue::isEmpty)
                || value instanceof List<?> list && list.stream().allMatch(JsonValue::isEmpty);
    }

    private String path() {
        if (parent == null) {
            return "";
        }
        String parentPath = parent.path();
        return parentPath + (parentPath.isEmpty() || name.startsWith("[") ? "" : ".") + ValueException.shown(name);
    }
}
