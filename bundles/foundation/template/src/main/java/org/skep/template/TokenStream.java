package org.skep.template;

import java.util.List;

/** A cursor over the tokens of one action. */
final class TokenStream {

    static final TokenStream NONE = new TokenStream(List.of());

    private final List<String> tokens;
    private int next;

    TokenStream(List<String> tokens) {
        this.tokens = tokens;
    }

    void requireEnd() {
        if (!peek().isEmpty()) {
            throw TemplateLexer.invalid("unexpected '" + peek() + "'");
        }
    }

    /** Returns the next token without consuming it; empty at the end. */
    String peek() {
        return peekAt(0);
    }

    String peekAt(int ahead) {
        int i = next;
        for (int left = ahead; ; left--) {
            while (i < tokens.size() && tokens.get(i).equals(" ")) {
                i++;
            }
            if (left == 0) {
                return i < tokens.size() ? tokens.get(i) : "";
            }
            i++;
        }
    }

    String take() {
        while (next < tokens.size() && tokens.get(next).equals(" ")) {
            next++;
        }
        if (next >= tokens.size()) {
            throw TemplateLexer.invalid("unexpected end of action before '}}'");
        }
        return tokens.get(next++);
    }

    /** Whether a field follows the previous token without whitespace. */
    boolean atField() {
        return next < tokens.size()
                && tokens.get(next).startsWith(".")
                && tokens.get(next).length() > 1;
    }
}
