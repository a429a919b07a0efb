package org.skep.compose.variable;

import java.util.regex.Pattern;

/**
 * Expands variables in a string: {@code $A}, {@code ${A}}, {@code ${A:-default}}, {@code ${A:?error}} and
 * {@code ${A:+alternative}}. The colon is optional, and expressions can be nested. {@code $$} is a literal dollar sign.
 */
public final class Interpolation {

    /** Supplies the values of variables. */
    public interface VariableSource {

        /** Returns the value, or null if the variable is not set. */
        String lookUp(String name);

        /** Called for an unset variable that has no default. */
        void reportUnset(String name);
    }

    /** Thrown if a string cannot be interpolated. The message is for the user. */
    public static final class BadTemplateException extends Exception {

        private static final long serialVersionUID = 1L;

        BadTemplateException(String message) {
            super(message);
        }
    }

    /** Limit for the length of a result, in characters. */
    static final int MAX_LENGTH = 8 << 20;

    private static final Pattern NAME_PATTERN = Pattern.compile("[_a-zA-Z][_a-zA-Z0-9]*");
    private static final int MAX_DEPTH = 50;

    private final String text;
    private final VariableSource variables;
    private final int depth;
    private int index;

    private Interpolation(String text, VariableSource variables, int depth) {
        this.text = text;
        this.variables = variables;
        this.depth = depth;
    }

    public static String expand(String text, VariableSource variables) throws BadTemplateException {
        return text.indexOf('$') < 0 ? text : new Interpolation(text, variables, 0).expandAll();
    }

    private String expandAll() throws BadTemplateException {
        StringBuilder result = new StringBuilder();
        while (index < text.length()) {
            char c = text.charAt(index);
            if (c != '$') {
                result.append(c);
                index++;
            } else if (text.startsWith("$$", index)) {
                result.append('$');
                index += 2;
            } else if (text.startsWith("${", index)) {
                index += 2;
                result.append(expandBraced());
            } else {
                index++;
                String name = readName();
                result.append(name.isEmpty() ? "$" : valueOrEmpty(name));
            }
            if (result.length() > MAX_LENGTH) {
                throw new BadTemplateException("the result has more than " + MAX_LENGTH + " characters");
            }
        }
        return result.toString();
    }

    private String readName() {
        var matcher = NAME_PATTERN.matcher(text).region(index, text.length());
        if (!matcher.lookingAt()) {
            return "";
        }
        index = matcher.end();
        return matcher.group();
    }

    private String valueOrEmpty(String name) {
        String value = variables.lookUp(name);
        if (value == null) {
            variables.reportUnset(name);
        }
        return value == null ? "" : value;
    }

    private String expandBraced() throws BadTemplateException {
        String name = readName();
        if (name.isEmpty() || index >= text.length()) {
            throw invalidSyntax();
        }
        if (text.charAt(index) == '}') {
            index++;
            return valueOrEmpty(name);
        }
        boolean emptyIsUnset = text.charAt(index) == ':';
        index += emptyIsUnset ? 1 : 0;
        char operator = index < text.length() ? text.charAt(index++) : ' ';
        if ("-+?".indexOf(operator) < 0) {
            throw invalidSyntax();
        }
        int end = findOperandEnd();
        String operand = text.substring(index, end);
        index = end + 1;
        String value = variables.lookUp(name);
        boolean set = value != null && !(emptyIsUnset && value.isEmpty());
        if (operator == '+') {
            return set ? expandNested(operand) : "";
        }
        if (set) {
            return value;
        }
        String expanded = expandNested(operand);
        if (operator == '?') {
            throw new BadTemplateException("the variable " + name + " must have a value"
                    + (expanded.isBlank() ? "" : ": " + expanded.replace('\n', ' ')));
        }
        return expanded;
    }

    /**
     * Returns the index of the brace that closes the operand, such as the default in {@code ${A:-default}}. As in
     * Docker Compose, nested braces are matched in pairs, but the character directly after an opening brace is skipped.
     * If the braces do not balance, the last closing brace on the line ends the operand.
     */
    private int findOperandEnd() throws BadTemplateException {
        int openBraces = 1;
        int lastClosingBrace = -1;
        boolean skipNext = false;
        for (int i = index; i < text.length() && (lastClosingBrace < 0 || text.charAt(i) != '\n'); i++) {
            char c = text.charAt(i);
            if (c == '}') {
                lastClosingBrace = i;
            }
            if (skipNext) {
                skipNext = false;
            } else if (c == '{') {
                openBraces++;
                skipNext = true;
            } else if (c == '}') {
                openBraces--;
                if (openBraces == 0) {
                    break;
                }
            }
        }
        if (lastClosingBrace < 0) {
            throw new BadTemplateException("a '${' is not closed");
        }
        return lastClosingBrace;
    }

    private String expandNested(String operand) throws BadTemplateException {
        if (depth == MAX_DEPTH) {
            throw new BadTemplateException("variables are nested more than " + MAX_DEPTH + " levels deep");
        }
        return new Interpolation(operand, variables, depth + 1).expandAll();
    }

    private static BadTemplateException invalidSyntax() {
        return new BadTemplateException(
                "invalid variable after '${': use ${NAME} or ${NAME:-default}, or write '$${' for literal text");
    }
}
