package org.skep.docker.api.http;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.skep.api.SkepException;
import org.skep.api.text.Search;
import org.skep.docker.json.JsonReader;
import org.skep.template.Json;

/**
 * The {@code filters} parameter of a list request. An object must match at least one value of each key, and all values
 * of a label key.
 *
 * @param values by key; a key without values is ignored
 */
public record Filters(Map<String, List<String>> values) {

    private static final String FORMAT_HINT = "such as {\"name\":[\"web\"]}";

    /**
     * @param json {@code {"name":{"web":true}}}, or {@code {"name":["web"]}} as some clients send it
     * @param keys the filter keys that the endpoint supports
     */
    static Filters parse(String json, Collection<String> keys) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        parseObject(json).forEach((name, value) -> {
            String key = String.valueOf(name);
            if (!keys.contains(key)) {
                throw invalid("'" + key + "'", "one of " + String.join(", ", keys));
            }
            values.put(key, parseValues(key, value));
        });
        return new Filters(values);
    }

    private static Map<?, ?> parseObject(String json) {
        try {
            if (JsonReader.read(json.getBytes(StandardCharsets.UTF_8)).value() instanceof Map<?, ?> map) {
                return map;
            }
        } catch (SkepException e) {
            throw invalid(": " + e.getMessage(), FORMAT_HINT);
        }
        throw invalid(": expected a JSON object", FORMAT_HINT);
    }

    private static List<String> parseValues(String key, Object json) {
        List<String> result = new ArrayList<>();
        if (json instanceof Map<?, ?> map) {
            map.forEach((value, enabled) -> {
                if (!Boolean.FALSE.equals(enabled)) {
                    result.add(String.valueOf(value));
                }
            });
        } else if (json instanceof Collection<?> list) {
            list.forEach(value -> result.add(String.valueOf(value)));
        } else {
            throw invalid("'" + key + "': its value is neither a list nor an object", FORMAT_HINT);
        }
        return result;
    }

    /** Encodes filters as the value of a query parameter. */
    public static String encode(Map<String, List<String>> values) {
        return URLEncoder.encode(Json.compact(values), StandardCharsets.UTF_8);
    }

    public List<String> get(String key) {
        return values.getOrDefault(key, List.of());
    }

    /** Returns whether any value of the key passes the test, or the key has no values. */
    public boolean matchesAny(String key, Predicate<String> test) {
        List<String> accepted = get(key);
        return accepted.isEmpty() || accepted.stream().anyMatch(test);
    }

    public boolean matchesPrefix(String key, String text) {
        return matchesAny(key, text::startsWith);
    }

    /** Matches regular expressions, as Docker does for networks and volumes. */
    public boolean matchesRegex(String key, String text) {
        return matchesAny(key, expression -> Search.of(expression).finds(text));
    }

    /** Matches values of the form {@code KEY} or {@code KEY=VALUE}. */
    public boolean matchesLabels(String key, Map<String, String> labels) {
        return get(key).stream().allMatch(label -> hasLabel(labels, label));
    }

    public static boolean hasLabel(Map<String, String> labels, String label) {
        int separatorIndex = label.indexOf('=');
        return separatorIndex < 0
                ? labels.containsKey(label)
                : label.substring(separatorIndex + 1).equals(labels.get(label.substring(0, separatorIndex)));
    }

    /** Matches one of a fixed set of keywords, ignoring case. */
    public boolean matchesKeyword(String key, List<String> keywords, String actual) {
        for (String value : get(key)) {
            if (keywords.stream().noneMatch(value::equalsIgnoreCase)) {
                throw invalid("'" + key + "=" + value + "'", "one of " + String.join(", ", keywords));
            }
        }
        return matchesAny(key, actual::equalsIgnoreCase);
    }

    private static SkepException invalid(String detail, String hint) {
        return SkepException.user("INVALID_FILTER", "invalid filter " + detail, hint);
    }

    /** Matches a boolean in Go's syntax. */
    public boolean matchesFlag(String key, boolean value) {
        return matchesAny(key, text -> QueryBooleans.parse(key, text) == value);
    }
}
