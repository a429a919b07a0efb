package org.skep.template;

import java.util.ArrayList;
import java.util.List;
import org.skep.api.SkepException;

/** Splits a template into text and actions, and each action into tokens. */
final class TemplateLexer {

    private TemplateLexer() {}

    /** Returns the text and actions in order. Removes braces and comments, and applies trim markers. */
    static List<Piece> pieces(String template) {
        List<Piece> pieces = new ArrayList<>();
        int position = 0;
        boolean trimNext = false;
        while (true) {
            int open = template.indexOf("{{", position);
            String text = template.substring(position, open < 0 ? template.length() : open);
            if (trimNext) {
                text = text.stripLeading();
            }
            if (open < 0) {
                pieces.add(new Piece(text, null));
                return pieces;
            }
            int close = findClosingBraces(template, open + 2);
            String action = template.substring(open + 2, close);
            if (action.equals("-") || action.startsWith("-") && Character.isWhitespace(action.charAt(1))) {
                text = text.stripTrailing();
                action = action.substring(1);
            }
            int last = action.length() - 1;
            trimNext = last > 0 && action.charAt(last) == '-' && Character.isWhitespace(action.charAt(last - 1));
            if (trimNext) {
                action = action.substring(0, last);
            }
            pieces.add(new Piece(text, null));
            if (!action.strip().startsWith("/*")) {
                pieces.add(new Piece(null, tokens(action)));
            }
            position = close + 2;
        }
    }

    private static int findClosingBraces(String template, int from) {
        char quote = 0;
        for (int i = from; i < template.length(); i++) {
            char c = template.charAt(i);
            if (quote != 0) {
                if (c == '\\' && quote == '"') {
                    i++;
                } else if (c == quote) {
                    quote = 0;
                }
            } else if (c == '"' || c == '`') {
                quote = c;
            } else if (template.startsWith("}}", i)) {
                return i;
            }
        }
        throw invalid("'{{' without '}}'");
    }

    private static List<String> tokens(String action) {
        List<String> tokens = new ArrayList<>();
        int position = 0;
        while (position < action.length()) {
            char c = action.charAt(position);
            if (Character.isWhitespace(c)) {
                // Whitespace is a token, because ".A .B" is two operands and ".A.B" is one.
                if (!tokens.isEmpty() && !tokens.getLast().equals(" ")) {
                    tokens.add(" ");
                }
                position++;
                continue;
            }
            int end = end(action, position);
            tokens.add(action.substring(position, end));
            position = end;
        }
        return tokens;
    }

    /** Returns the offset after the token that starts at {@code position}. */
    private static int end(String action, int position) {
        char c = action.charAt(position);
        if (c == '"' || c == '`') {
            int i = position + 1;
            while (i < action.length() && action.charAt(i) != c) {
                i += c == '"' && action.charAt(i) == '\\' ? 2 : 1;
            }
            if (i >= action.length()) {
                throw invalid("a closing " + c + " is missing");
            }
            return i + 1;
        }
        if (action.startsWith(":=", position)) {
            return position + 2;
        }
        if ("|(),=".indexOf(c) >= 0) {
            return position + 1;
        }
        int i = position;
        if (c == '.' || c == '$') {
            i++;
        } else if (c == '-' || c == '+') {
            i++;
        }
        while (i < action.length() && isWordCharacter(action.charAt(i), Character.isDigit(c) || c == '-' || c == '+')) {
            i++;
        }
        if (i == position) {
            throw invalid("unexpected '" + c + "'");
        }
        return i;
    }

    private static boolean isWordCharacter(char c, boolean inNumber) {
        return Character.isLetterOrDigit(c) || c == '_' || inNumber && c == '.';
    }

    static SkepException invalid(String message) {
        return SkepException.user("TEMPLATE_INVALID", "invalid template: " + message, "");
    }

    /** Either text or the tokens of an action. */
    record Piece(String text, List<String> action) {}
}
