package org.skep.template;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.command.Suggestions;

/** The built-in functions of Go templates and the functions that Docker adds. */
final class TemplateFunctions {

    private static final Set<String> SKIPPED_FOR_HEADERS =
            Set.of("json", "lower", "slice", "title", "truncate", "upper");
    private static final Map<String, Function<List<Object>, Object>> FUNCTIONS = new TreeMap<>();

    static {
        // TemplateParser evaluates "and" and "or" itself, with short-circuiting. These two entries only register the
        // names.
        FUNCTIONS.put("and", args -> arg(args, 0));
        FUNCTIONS.put("or", args -> arg(args, 0));
        FUNCTIONS.put("not", args -> !TemplateValues.isTrue(arg(args, 0)));
        FUNCTIONS.put("eq", TemplateFunctions::equalsAny);
        FUNCTIONS.put("ne", args -> compare(arg(args, 0), arg(args, 1)) != 0);
        FUNCTIONS.put("lt", args -> compareArguments(args, c -> c < 0));
        FUNCTIONS.put("le", args -> compareArguments(args, c -> c <= 0));
        FUNCTIONS.put("gt", args -> compareArguments(args, c -> c > 0));
        FUNCTIONS.put("ge", args -> compareArguments(args, c -> c >= 0));
        FUNCTIONS.put("len", args -> length(arg(args, 0)));
        FUNCTIONS.put("index", TemplateFunctions::index);
        FUNCTIONS.put("slice", TemplateFunctions::slice);
        FUNCTIONS.put("print", TemplateFunctions::print);
        FUNCTIONS.put(
                "println", args -> args.stream().map(TemplateValues::text).collect(Collectors.joining(" ", "", "\n")));
        FUNCTIONS.put("printf", args -> Printf.format(text(args, 0), args.subList(1, args.size())));
        FUNCTIONS.put("json", args -> Json.compact(MissingField.toNull(arg(args, 0))));
        FUNCTIONS.put("split", args -> Arrays.asList(text(args, 0).split(Pattern.quote(text(args, 1)), -1)));
        FUNCTIONS.put("join", TemplateFunctions::join);
        FUNCTIONS.put("title", args -> title(text(args, 0)));
        FUNCTIONS.put("lower", args -> text(args, 0).toLowerCase(Locale.ROOT));
        FUNCTIONS.put("upper", args -> text(args, 0).toUpperCase(Locale.ROOT));
        FUNCTIONS.put("pad", args -> pad(text(args, 0), number(args, 1), number(args, 2)));
        FUNCTIONS.put("truncate", args -> truncate(text(args, 0), number(args, 1)));
    }

    private TemplateFunctions() {}

    static void require(String name) {
        if (!FUNCTIONS.containsKey(name)) {
            throw SkepException.user(
                    "TEMPLATE_FUNCTION_UNKNOWN",
                    "invalid template: there is no function '" + name + "'",
                    Suggestions.nearest(name, FUNCTIONS.keySet())
                            .map(near -> "did you mean '" + near + "'?")
                            .orElse("functions are " + String.join(", ", FUNCTIONS.keySet())));
        }
    }

    static Object call(String name, List<Object> arguments, RenderBudget budget) {
        if (!arguments.isEmpty() && arguments.get(0) instanceof Heading heading && SKIPPED_FOR_HEADERS.contains(name)) {
            return heading;
        }
        arguments.forEach(argument -> budget.spend(TemplateValues.size(argument)));
        Object value = FUNCTIONS.get(name).apply(arguments);
        budget.spend(TemplateValues.size(value));
        return value;
    }

    private static Object arg(List<Object> arguments, int index) {
        if (index >= arguments.size()) {
            throw TemplateLexer.invalid("a function has too few arguments");
        }
        return arguments.get(index);
    }

    private static String text(List<Object> arguments, int index) {
        return TemplateValues.text(arg(arguments, index));
    }

    private static int number(List<Object> arguments, int index) {
        if (arg(arguments, index) instanceof Number number) {
            return Math.max(0, Math.min(number.intValue(), 10_000));
        }
        throw TemplateLexer.invalid("'" + text(arguments, index) + "' is not a number");
    }

    private static boolean equalsAny(List<Object> arguments) {
        Object first = arg(arguments, 0);
        return arguments.stream().skip(1).anyMatch(other -> compare(first, other) == 0);
    }

    private static boolean compareArguments(List<Object> arguments, IntPredicate order) {
        return order.test(compare(arg(arguments, 0), arg(arguments, 1)));
    }

    private static int compare(Object one, Object other) {
        if (one instanceof Number left && other instanceof Number right) {
            return Double.compare(left.doubleValue(), right.doubleValue());
        }
        return TemplateValues.text(MissingField.toNull(one)).compareTo(TemplateValues.text(MissingField.toNull(other)));
    }

    private static long length(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.size();
        }
        if (value instanceof Collection<?> collection) {
            return collection.size();
        }
        if (value instanceof Number || value instanceof Boolean) {
            throw TemplateLexer.invalid("'" + value + "' has no length");
        }
        return MissingField.toNull(value) == null ? 0 : value.toString().length();
    }

    private static Object index(List<Object> arguments) {
        Object value = MissingField.toNull(arg(arguments, 0));
        for (Object key : arguments.subList(1, arguments.size())) {
            if (value instanceof List<?> list && key instanceof Number number) {
                int i = number.intValue();
                if (i < 0 || i >= list.size()) {
                    throw TemplateLexer.invalid("index " + i + " is out of range for a list of length " + list.size());
                }
                value = list.get(i);
            } else if (value instanceof Map<?, ?> map) {
                value = map.get(TemplateValues.text(key));
            } else if (value instanceof String text && key instanceof Number number) {
                long i = number.longValue();
                if (i < 0 || i >= text.length()) {
                    throw TemplateLexer.invalid("'index' is out of range");
                }
                value = (long) text.charAt((int) i);
            } else if (value != null) {
                throw TemplateLexer.invalid("'index' needs a list or a map");
            }
        }
        // A missing key in a map of strings yields an empty string.
        return value == null ? "" : value;
    }

    private static Object slice(List<Object> arguments) {
        Object value = arg(arguments, 0);
        int size = (int) length(value);
        int from = arguments.size() > 1 ? number(arguments, 1) : 0;
        int to = arguments.size() > 2 ? number(arguments, 2) : size;
        if (from > to || to > size) {
            throw TemplateLexer.invalid("'slice' is out of range");
        }
        return value instanceof List<?> list
                ? list.subList(from, to)
                : TemplateValues.text(value).substring(from, to);
    }

    /** Accepts a list and a separator, or, as in service templates, a separator followed by the strings. */
    private static Object join(List<Object> arguments) {
        if (arguments.size() > 2) {
            String separator = text(arguments, 0);
            RenderBudget.checkLimit((long) arguments.size() * separator.length());
            return arguments.stream().skip(1).map(TemplateValues::text).collect(Collectors.joining(separator));
        }
        if (arg(arguments, 0) instanceof Collection<?> collection) {
            String separator = text(arguments, 1);
            RenderBudget.checkLimit((long) collection.size() * separator.length());
            return collection.stream().map(TemplateValues::text).collect(Collectors.joining(separator));
        }
        if (MissingField.toNull(arg(arguments, 0)) == null) {
            return "";
        }
        throw TemplateLexer.invalid("'join' needs a list");
    }

    private static String title(String text) {
        StringBuilder title = new StringBuilder(text);
        for (int i = 0; i < title.length(); i++) {
            if (i == 0 || !Character.isLetterOrDigit(title.charAt(i - 1)) && title.charAt(i - 1) != '_') {
                title.setCharAt(i, Character.toUpperCase(title.charAt(i)));
            }
        }
        return title.toString();
    }

    private static String pad(String text, int before, int after) {
        return text.isEmpty() ? text : " ".repeat(before) + text + " ".repeat(after);
    }

    private static String truncate(String text, int length) {
        return text.length() <= length ? text : text.substring(0, length);
    }

    /** Go adds a space between two operands only if neither is a string. */
    private static String print(List<Object> arguments) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < arguments.size(); i++) {
            if (i > 0 && !(arguments.get(i) instanceof String) && !(arguments.get(i - 1) instanceof String)) {
                text.append(' ');
            }
            text.append(TemplateValues.text(arguments.get(i)));
        }
        return text.toString();
    }
}
