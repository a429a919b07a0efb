package org.skep.shell.filter;

import java.util.Map;

/** Translates grep's POSIX regular expressions to Java's syntax. */
final class PosixExpression {

    private static final String OPERATORS = "|(){}+?";
    private static final Map<Character, String> ESCAPES =
            Map.of('<', "\\b(?=\\w)", '>', "\\b(?<=\\w)", '`', "^", '\'', "$");

    private final String text;
    private final boolean extended;
    private final StringBuilder java = new StringBuilder();
    private int position;

    private PosixExpression(String text, boolean extended) {
        this.text = text;
        this.extended = extended;
    }

    /** @param extended if true, {@code |(){}+?} are operators, and a backslash makes them literal */
    static String toJava(String text, boolean extended) {
        return new PosixExpression(text, extended).translate();
    }

    private String translate() {
        boolean atAlternativeStart = true;
        while (position < text.length()) {
            char c = text.charAt(position++);
            boolean startsAlternative = false;
            if (c == '[') {
                translateBracket();
            } else if (c == '\\' && position < text.length()) {
                startsAlternative = translateEscape(text.charAt(position++));
            } else if (OPERATORS.indexOf(c) >= 0) {
                java.append(extended ? "" : "\\").append(c);
                startsAlternative = extended && "|(".indexOf(c) >= 0;
            } else if (c == '*' && atAlternativeStart && extended) {
                // Like grep -E, ignore a '*' that has nothing to repeat.
                continue;
            } else if (c == '*' && atAlternativeStart
                    || c == '^' && !extended && !atAlternativeStart
                    || c == '$' && !extended && !isAtEndOfAlternative()) {
                java.append('\\').append(c);
            } else {
                java.append(c);
                startsAlternative = c == '^';
            }
            atAlternativeStart = startsAlternative;
        }
        return java.toString();
    }

    /** Whether a {@code $} here is the end of an alternative. */
    private boolean isAtEndOfAlternative() {
        return position == text.length() || text.startsWith("\\)", position) || text.startsWith("\\|", position);
    }

    /** @return whether an alternative begins after the escape sequence */
    private boolean translateEscape(char c) {
        if (OPERATORS.indexOf(c) >= 0) {
            java.append(extended ? "\\" : "").append(c);
            return !extended && "|(".indexOf(c) >= 0;
        }
        java.append(ESCAPES.getOrDefault(c, "\\" + c));
        return false;
    }

    /** Translates {@code [...]}, in which backslashes and brackets are literal. */
    private void translateBracket() {
        java.append('[');
        if (text.startsWith("^", position)) {
            java.append('^');
            position++;
        }
        int start = position;
        while (position < text.length() && (text.charAt(position) != ']' || position == start)) {
            int end = text.startsWith("[:", position) ? text.indexOf(":]", position) : -1;
            if (end > position + 2) {
                java.append(toCharacterClass(text.substring(position + 2, end)));
                position = end + 2;
            } else {
                char c = text.charAt(position++);
                java.append("\\[]&^".indexOf(c) >= 0 ? "\\" : "").append(c);
            }
        }
        if (position < text.length()) {
            java.append(']');
            position++;
        }
    }

    private static String toCharacterClass(String name) {
        String java = name.equals("xdigit") ? "XDigit" : Character.toUpperCase(name.charAt(0)) + name.substring(1);
        return "\\p{" + java + "}";
    }
}
