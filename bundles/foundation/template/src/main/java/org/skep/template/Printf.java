package org.skep.template;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Implements Go's {@code printf}, including flags, widths, precisions, {@code *} arguments and explicit argument
 * indexes ({@code [n]}).
 */
final class Printf {

    /** The groups are: 1 flags, 2 width, 3 the dot, 4 precision, 5 argument index, 6 verb. */
    private static final Pattern DIRECTIVE = Pattern.compile(
            "%([-+# 0]*)((?:\\[\\d+\\])?\\*|\\d+)?" + "(?:(\\.)((?:\\[\\d+\\])?\\*|\\d+)?)?(?:\\[(\\d+)\\])?(.)?",
            Pattern.DOTALL);

    private static final int MAX_WIDTH = 999;

    private final List<Object> arguments;
    private int nextArgument;
    private boolean hasExplicitIndex;

    private Printf(List<Object> arguments) {
        this.arguments = arguments;
    }

    static String format(String format, List<Object> arguments) {
        return new Printf(arguments).format(format);
    }

    private String format(String format) {
        Matcher matcher = DIRECTIVE.matcher(format);
        StringBuilder text = new StringBuilder();
        while (matcher.find()) {
            matcher.appendReplacement(text, Matcher.quoteReplacement(formatDirective(matcher)));
            RenderBudget.checkLimit(text.length());
        }
        matcher.appendTail(text);
        if (!hasExplicitIndex && nextArgument < arguments.size()) {
            text.append(arguments.subList(nextArgument, arguments.size()).stream()
                    .map(extra -> type(extra) + "=" + TemplateValues.text(extra))
                    .collect(Collectors.joining(", ", "%!(EXTRA ", ")")));
        }
        return text.toString();
    }

    private String formatDirective(Matcher directive) {
        String flags = directive.group(1);
        int width = parseWidthOrPrecision(directive.group(2), directive, -1);
        int precision = parseWidthOrPrecision(directive.group(4), directive, directive.group(3) == null ? -1 : 0);
        if (directive.group(5) != null) {
            selectArgument(directive.group(5));
        }
        String verb = directive.group(6);
        if (verb == null) {
            return "%!(NOVERB)";
        }
        if (verb.equals("%")) {
            return "%";
        }
        if (nextArgument >= arguments.size()) {
            return "%!" + verb + "(MISSING)";
        }
        return new Directive(flags, width, precision, verb.charAt(0)).print(arguments.get(nextArgument++));
    }

    private void selectArgument(String position) {
        hasExplicitIndex = true;
        // An index with more than four digits counts as out of range, so that parsing cannot overflow.
        nextArgument = position.length() > 4 ? arguments.size() : Math.max(0, Integer.parseInt(position) - 1);
    }

    private int parseWidthOrPrecision(String spec, Matcher directive, int defaultValue) {
        if (spec == null) {
            return defaultValue;
        }
        // Start with an invalid value, so that a missing argument or an overlong number is rejected below.
        long number = MAX_WIDTH + 1;
        if (spec.endsWith("*")) {
            if (spec.startsWith("[")) {
                selectArgument(spec.substring(1, spec.indexOf(']')));
            }
            if (nextArgument < arguments.size() && arguments.get(nextArgument++) instanceof Number given) {
                number = given.longValue();
            }
        } else if (spec.length() <= 3) {
            number = Integer.parseInt(spec);
        }
        if (number < 0 || number > MAX_WIDTH) {
            throw TemplateLexer.invalid("'" + directive.group() + "' is too wide");
        }
        return (int) number;
    }

    private static String type(Object value) {
        if (value instanceof Boolean) {
            return "bool";
        }
        if (value instanceof Double) {
            return "float64";
        }
        return value instanceof Number ? "int" : "string";
    }

    /** A parsed directive. An omitted width or precision is -1. */
    private record Directive(String flags, int width, int precision, char verb) {

        String print(Object value) {
            if (value instanceof Bytes bytes && verb != 'v') {
                return print(bytes.decoded());
            }
            if (value instanceof Collection<?> list && verb != 'T') {
                RenderBudget.checkLimit((long) list.size() * Math.max(width, precision));
                return list.stream().map(this::print).collect(Collectors.joining(" ", "[", "]"));
            }
            if (value instanceof Heading) {
                return text(TemplateValues.text(value));
            }
            return switch (verb) {
                case 's' -> text(TemplateValues.text(value));
                case 'v' -> value instanceof String plain && hasFlag('#') ? text(quoted(plain)) : plain(value);
                case 't' ->
                    value instanceof Boolean
                            ? pad("", TemplateValues.text(value), /* zeros= */ false)
                            : rejectValue(value);
                case 'T' -> text(value instanceof Map<?, ?> ? "map" : type(value));
                case 'q' ->
                    value instanceof Long character
                            ? text("'" + codePoint(character) + "'")
                            : text(quoted(TemplateValues.text(value)));
                case 'x', 'X' -> value instanceof Number ? number(value) : text(hex(TemplateValues.text(value)));
                case 'd', 'o', 'b', 'c', 'U', 'e', 'E', 'f', 'F', 'g', 'G' -> number(value);
                default -> "%!" + verb + "(" + type(value) + "=" + TemplateValues.text(value) + ")";
            };
        }

        private String plain(Object value) {
            return value instanceof Number ? number(value) : text(TemplateValues.text(value));
        }

        private String number(Object value) {
            if (!(value instanceof Number number)) {
                return rejectValue(value);
            }
            boolean isInteger = !(value instanceof Double || value instanceof Float || value instanceof BigDecimal);
            String digits = switch (verb) {
                case 'v', 'g', 'G' -> TemplateValues.text(number);
                case 'f', 'F' ->
                    new BigDecimal(number.doubleValue())
                            .abs()
                            .setScale(precision < 0 ? 6 : precision, RoundingMode.HALF_EVEN)
                            .toPlainString();
                case 'e', 'E' ->
                    String.format(
                            Locale.ROOT, "%." + (precision < 0 ? 6 : precision) + "e", Math.abs(number.doubleValue()));
                case 'c' -> isInteger ? codePoint(number.longValue()) : rejectValue(value);
                case 'U' -> isInteger ? String.format("U+%04X", number.longValue()) : rejectValue(value);
                default -> isInteger ? formatInteger(number.longValue()) : rejectValue(value);
            };
            boolean negative = number.doubleValue() < 0;
            String sign = negative ? "-" : hasFlag('+') ? "+" : hasFlag(' ') ? " " : "";
            String unsigned = digits.startsWith("-") ? digits.substring(1) : digits;
            return pad(sign, Character.isUpperCase(verb) ? unsigned.toUpperCase(Locale.ROOT) : unsigned, hasFlag('0'));
        }

        /** Go prints the replacement character for an invalid code point. */
        private static String codePoint(long number) {
            return Character.toString(number >= 0 && number <= Character.MAX_CODE_POINT ? (int) number : 0xFFFD);
        }

        private String formatInteger(long number) {
            int radix = switch (verb) {
                case 'x', 'X' -> 16;
                case 'o' -> 8;
                case 'b' -> 2;
                default -> 10;
            };
            String digits = Long.toString(number, radix).replace("-", "");
            String radixPrefix = !hasFlag('#') || radix == 10 ? "" : radix == 16 ? "0x" : radix == 8 ? "0" : "0b";
            return radixPrefix + "0".repeat(Math.max(0, precision - digits.length())) + digits;
        }

        private String text(String text) {
            boolean truncate = precision >= 0 && text.codePointCount(0, text.length()) > precision;
            return pad("", truncate ? text.substring(0, text.offsetByCodePoints(0, precision)) : text, hasFlag('0'));
        }

        private String hex(String text) {
            String digits = HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
            return verb == 'X' ? digits.toUpperCase(Locale.ROOT) : digits;
        }

        private String pad(String sign, String text, boolean zeros) {
            int padding = Math.max(0, width - sign.length() - text.codePointCount(0, text.length()));
            if (hasFlag('-')) {
                return sign + text + " ".repeat(padding);
            }
            return zeros ? sign + "0".repeat(padding) + text : " ".repeat(padding) + sign + text;
        }

        private static String quoted(String text) {
            return '"'
                    + text.replace("\\", "\\\\")
                            .replace("\"", "\\\"")
                            .replace("\n", "\\n")
                            .replace("\t", "\\t")
                    + '"';
        }

        private boolean hasFlag(char flag) {
            return flags.indexOf(flag) >= 0;
        }

        private String rejectValue(Object value) {
            throw TemplateLexer.invalid("'%" + verb + "' cannot format '" + TemplateValues.text(value) + "'");
        }
    }
}
