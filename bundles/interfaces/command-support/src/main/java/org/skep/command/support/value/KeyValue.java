package org.skep.command.support.value;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A {@code KEY=VALUE} pair, as used for labels and driver options. A bare key has an empty value. */
public record KeyValue(String key, String value) {

    public static KeyValue parse(String text) {
        int equals = text.indexOf('=');
        String key = equals < 0 ? text : text.substring(0, equals);
        if (key.isBlank()) {
            throw ValueErrors.invalid(text, "KEY=VALUE", "the key is missing");
        }
        if (key.chars().anyMatch(c -> Character.isWhitespace(c) || Character.isISOControl(c))) {
            throw ValueErrors.invalid(text, "KEY=VALUE", "the key has white space or control characters");
        }
        return new KeyValue(key, equals < 0 ? "" : text.substring(equals + 1));
    }

    /** Converts pairs to a map. If a key is repeated, the last value wins. */
    public static Map<String, String> toMap(List<KeyValue> pairs) {
        Map<String, String> map = new TreeMap<>();
        pairs.forEach(pair -> map.put(pair.key, pair.value));
        return map;
    }
}
