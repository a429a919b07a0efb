package org.skep.dispatcher.text;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;

/**
 * Replaces control characters and bidirectional text marks, which a terminal would interpret. All text that nodes
 * report passes through this class before it is stored.
 */
public final class TextSanitizer {

    private static final char REPLACEMENT = '\uFFFD';

    private TextSanitizer() {}

    /** Sanitizes all string fields, and returns the same instance if none changed. Bytes fields are not changed. */
    @SuppressWarnings("unchecked")
    public static <M extends Message> M sanitize(M message) {
        Message.Builder sanitized = null;
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            Object before = field.getValue();
            Object after = field.getKey().isRepeated() ? sanitizeAll((List<?>) before) : sanitizeValue(before);
            if (after != before) {
                sanitized = sanitized == null ? message.toBuilder() : sanitized;
                sanitized.setField(field.getKey(), after);
            }
        }
        return sanitized == null ? message : (M) sanitized.build();
    }

    private static List<?> sanitizeAll(List<?> values) {
        List<Object> sanitized =
                values.stream().<Object>map(TextSanitizer::sanitizeValue).toList();
        for (int i = 0; i < values.size(); i++) {
            if (sanitized.get(i) != values.get(i)) {
                return sanitized;
            }
        }
        return values;
    }

    private static Object sanitizeValue(Object value) {
        if (value instanceof Message message) {
            return sanitize(message);
        }
        return value instanceof String text ? sanitize(text) : value;
    }

    private static String sanitize(String text) {
        if (text.chars().noneMatch(TextSanitizer::isControl)) {
            return text;
        }
        StringBuilder sanitized = new StringBuilder(text.length());
        text.chars().forEach(c -> sanitized.append(toPrintable((char) c)));
        return sanitized.toString();
    }

    private static char toPrintable(char c) {
        return switch (c) {
            case '\n', '\r', '\t', '\u2028', '\u2029' -> ' ';
            default -> isControl(c) ? REPLACEMENT : c;
        };
    }

    private static boolean isControl(int c) {
        return Character.isISOControl(c)
                || c == '\u2028'
                || c == '\u2029'
                || c == '\u200E'
                || c == '\u200F'
                || c >= '\u202A' && c <= '\u202E'
                || c >= '\u2066' && c <= '\u2069';
    }
}
