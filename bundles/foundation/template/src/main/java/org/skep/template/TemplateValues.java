package org.skep.template;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.skep.api.SkepException;

/** Implements Go's rules for truth, printing and iteration of template values. */
final class TemplateValues {

    private TemplateValues() {}

    static boolean isTrue(Object value) {
        if (value == null || value instanceof MissingField) {
            return false;
        }
        if (value instanceof Fields) {
            return true;
        }
        if (value instanceof Boolean flag) {
            return flag;
        }
        if (value instanceof Number number) {
            return number.doubleValue() != 0;
        }
        if (value instanceof Collection<?> collection) {
            return !collection.isEmpty();
        }
        return value instanceof Map<?, ?> map
                ? !map.isEmpty()
                : !value.toString().isEmpty();
    }

    /** Estimates the length of a value as text. */
    static long size(Object value) {
        if (value instanceof Map<?, ?> map) {
            return size(map.keySet()) + size(map.values());
        }
        if (value instanceof Collection<?> collection) {
            return collection.stream().mapToLong(element -> 1 + size(element)).sum();
        }
        return value instanceof CharSequence text ? text.length() : 1;
    }

    static String text(Object value) {
        if (value == null) {
            return "<no value>";
        }
        if (value instanceof MissingField absent) {
            throw absent.toException();
        }
        if (value instanceof Function<?, ?> && !(value instanceof Heading)) {
            throw TemplateLexer.invalid("a method requires an argument, such as {{.Label \"zone\"}}");
        }
        if (value instanceof Map<?, ?> map) {
            return sorted(map).entrySet().stream()
                    .map(entry -> entry.getKey() + ":" + text(entry.getValue()))
                    .collect(Collectors.joining(" ", "map[", "]"));
        }
        if (value instanceof Collection<?> collection) {
            return collection.stream().map(TemplateValues::text).collect(Collectors.joining(" ", "[", "]"));
        }
        if (value instanceof Double number && number == Math.rint(number) && Math.abs(number) < 1e15) {
            return Long.toString(number.longValue());
        }
        return value.toString();
    }

    static Map<Object, Object> entries(Object value) {
        Map<Object, Object> entries = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> map) {
            entries.putAll(sorted(map));
        } else if (value instanceof Collection<?> collection) {
            long index = 0;
            for (Object element : collection) {
                entries.put(index++, element);
            }
        } else if (value instanceof Long number) {
            RenderBudget.checkLimit(number);
            return new IntegerRange((int) Math.max(0, number));
        } else if (MissingField.toNull(value) != null) {
            throw TemplateLexer.invalid("'range' needs a list or a map");
        }
        return entries;
    }

    static List<String> names(Map<?, ?> map) {
        return map.keySet().stream().map(Object::toString).sorted().toList();
    }

    private static Map<String, Object> sorted(Map<?, ?> map) {
        Map<String, Object> sorted = new TreeMap<>();
        map.forEach((key, value) -> sorted.put(key.toString(), value));
        return sorted;
    }

    static Object number(String token) {
        try {
            if (!token.contains(".")) {
                return Long.valueOf(token);
            }
        } catch (NumberFormatException e) {
            throw tooLarge(token);
        }
        double number = Double.parseDouble(token);
        if (Double.isInfinite(number)) {
            throw tooLarge(token);
        }
        return number;
    }

    private static SkepException tooLarge(String token) {
        return TemplateLexer.invalid("the number " + token + " is too large");
    }

    static String unquote(String token) {
        String body = token.substring(1, token.length() - 1);
        if (token.charAt(0) == '`') {
            return body;
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < body.length(); i++) {
            char c = body.charAt(i);
            if (c == '\\' && i + 1 < body.length()) {
                char escaped = body.charAt(++i);
                text.append(
                        switch (escaped) {
                            case 't' -> '\t';
                            case 'n' -> '\n';
                            case 'r' -> '\r';
                            default -> escaped;
                        });
            } else {
                text.append(c);
            }
        }
        return text.toString();
    }

    /**
     * The entries for {@code range} over an integer. The entries are created lazily, because millions of entries would
     * not fit in memory.
     */
    private static final class IntegerRange extends AbstractMap<Object, Object> {

        private final int count;

        IntegerRange(int count) {
            this.count = count;
        }

        @Override
        public Set<Map.Entry<Object, Object>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public Iterator<Map.Entry<Object, Object>> iterator() {
                    return LongStream.range(0, count)
                            .mapToObj(i -> Map.<Object, Object>entry(i, i))
                            .iterator();
                }

                @Override
                public int size() {
                    return count;
                }
            };
        }
    }
}
