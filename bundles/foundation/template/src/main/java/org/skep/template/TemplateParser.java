package org.skep.template;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Parses the pieces of a template into a tree of nodes. */
final class TemplateParser {

    private static final Pattern NUMBER = Pattern.compile("[-+]?\\d+(\\.\\d+)?");

    /**
     * The maximum nesting depth of blocks, and the maximum number of pipes and parentheses in one action. It prevents a
     * stack overflow during parsing and rendering.
     */
    private static final int MAX_DEPTH = 100;

    private final List<TemplateLexer.Piece> pieces;
    private final Map<String, UnaryOperator<String>> extraFunctions;
    private int pieceIndex;
    private int depth;
    private TokenStream tokens = TokenStream.NONE;

    private TemplateParser(List<TemplateLexer.Piece> pieces, Map<String, UnaryOperator<String>> extraFunctions) {
        this.pieces = pieces;
        this.extraFunctions = extraFunctions;
    }

    /** @param extraFunctions functions in addition to the built-in functions */
    static TemplateNode parse(String text, Map<String, UnaryOperator<String>> extraFunctions) {
        TemplateParser parser = new TemplateParser(TemplateLexer.pieces(text), extraFunctions);
        TemplateNode root = parser.block();
        parser.requireEnd();
        return root;
    }

    /** Parses up to {@code else}, {@code end} or the end of the template. The terminator remains the current piece. */
    private TemplateNode block() {
        List<TemplateNode> nodes = new ArrayList<>();
        long tokenCount = 0;
        while (pieceIndex < pieces.size()) {
            TemplateLexer.Piece piece = pieces.get(pieceIndex);
            if (piece.action() == null) {
                String text = piece.text();
                nodes.add((scope, out) -> scope.write(text, out));
                pieceIndex++;
                continue;
            }
            checkDepth(piece.action());
            tokens = new TokenStream(piece.action());
            if (tokens.peek().equals("end") || tokens.peek().equals("else")) {
                break;
            }
            pieceIndex++;
            tokenCount += piece.action().size();
            nodes.add(action());
        }
        // Charge the budget for each token, because a loop takes time even if its actions write no output.
        long cost = tokenCount;
        return (scope, out) -> {
            scope.budget().spend(cost);
            nodes.forEach(node -> node.render(scope, out));
        };
    }

    private TemplateNode nested(Supplier<TemplateNode> parser) {
        depth++;
        if (depth > MAX_DEPTH) {
            throw TemplateLexer.invalid("blocks are nested more than " + MAX_DEPTH + " deep");
        }
        TemplateNode node = parser.get();
        depth--;
        return node;
    }

    private static void checkDepth(List<String> action) {
        if (action.stream()
                        .filter(token -> token.equals("(") || token.equals("|"))
                        .count()
                > MAX_DEPTH) {
            throw TemplateLexer.invalid("an action has more than " + MAX_DEPTH + " pipes and parentheses");
        }
    }

    private void requireEnd() {
        if (pieceIndex < pieces.size()) {
            throw TemplateLexer.invalid(
                    "'" + pieces.get(pieceIndex).action().get(0) + "' without a matching 'if', 'with' or 'range'");
        }
    }

    private TemplateNode action() {
        return switch (tokens.peek()) {
            case "if", "with" -> nested(this::conditional);
            case "range" -> {
                tokens.take();
                yield nested(this::range);
            }
            case "define", "template", "block", "break", "continue" ->
                throw TemplateLexer.invalid("'" + tokens.peek() + "' is not supported");
            default -> outputOrAssignment();
        };
    }

    private TemplateNode outputOrAssignment() {
        if (tokens.peek().startsWith("$")
                && (tokens.peekAt(1).equals(":=") || tokens.peekAt(1).equals("="))) {
            String name = tokens.take();
            boolean isDeclaration = tokens.take().equals(":=");
            Expression value = pipeline();
            tokens.requireEnd();
            return isDeclaration
                    ? (scope, out) -> scope.declare(name, value.value(scope))
                    : (scope, out) -> scope.assign(name, value.value(scope));
        }
        Expression value = pipeline();
        tokens.requireEnd();
        return (scope, out) -> scope.write(TemplateValues.text(value.value(scope)), out);
    }

    /** Parses an {@code if} or {@code with} action, up to and including its {@code end}. */
    private TemplateNode conditional() {
        boolean isWith = tokens.take().equals("with");
        Optional<String> name = Optional.empty();
        if (tokens.peek().startsWith("$") && tokens.peekAt(1).equals(":=")) {
            name = Optional.of(tokens.take());
            tokens.take();
        }
        Optional<String> variable = name;
        Expression condition = pipeline();
        tokens.requireEnd();
        TemplateNode then = block();
        TemplateNode elseBranch = elseBranch();
        return (scope, out) -> {
            Object value = condition.value(scope);
            boolean isTrue = TemplateValues.isTrue(value);
            TemplateScope inner = scope.with(isWith && isTrue ? value : scope.dot());
            variable.ifPresent(declared -> inner.declare(declared, value));
            (isTrue ? then : elseBranch).render(inner, out);
        };
    }

    /**
     * Parses the action that terminates a block ({@code end}, {@code else}, {@code else if} or {@code else with}), and
     * returns the else branch.
     */
    private TemplateNode elseBranch() {
        requireNotAtEnd();
        if (tokens.take().equals("end")) {
            tokens.requireEnd();
            pieceIndex++;
            return (scope, out) -> {};
        }
        pieceIndex++;
        if (tokens.peek().equals("if") || tokens.peek().equals("with")) {
            return nested(this::conditional);
        }
        tokens.requireEnd();
        TemplateNode node = block();
        requireNotAtEnd();
        if (!tokens.take().equals("end")) {
            throw TemplateLexer.invalid("a block has more than one 'else'");
        }
        tokens.requireEnd();
        pieceIndex++;
        return node;
    }

    private TemplateNode range() {
        List<String> names = new ArrayList<>();
        if (tokens.peek().startsWith("$")
                && (tokens.peekAt(1).equals(":=") || tokens.peekAt(1).equals(","))) {
            names.add(tokens.take());
            if (tokens.peek().equals(",")) {
                tokens.take();
                names.add(tokens.take());
            }
            if (!tokens.take().equals(":=")) {
                throw TemplateLexer.invalid("':=' is missing in 'range'");
            }
        }
        Expression collection = pipeline();
        tokens.requireEnd();
        TemplateNode body = block();
        TemplateNode elseBranch = elseBranch();
        return (scope, out) -> {
            Map<Object, Object> entries = TemplateValues.entries(collection.value(scope));
            if (entries.isEmpty()) {
                elseBranch.render(scope, out);
            }
            entries.forEach((key, value) -> {
                TemplateScope inner = scope.with(value);
                if (!names.isEmpty()) {
                    inner.declare(names.getLast(), value);
                }
                if (names.size() > 1) {
                    inner.declare(names.get(0), key);
                }
                body.render(inner, out);
            });
        };
    }

    private void requireNotAtEnd() {
        if (pieceIndex >= pieces.size()) {
            throw TemplateLexer.invalid("'{{end}}' is missing");
        }
    }

    private Expression pipeline() {
        Expression value = command(null);
        while (tokens.peek().equals("|")) {
            tokens.take();
            value = command(value);
        }
        return value;
    }

    /** Parses a function or field with its arguments. The piped value, if any, becomes the last argument. */
    private Expression command(Expression piped) {
        String first = tokens.peek();
        if (first.isEmpty() || first.equals("|") || first.equals(")")) {
            throw TemplateLexer.invalid("a value is missing");
        }
        boolean isFunction = Character.isLetter(first.charAt(0)) && !isConstant(first);
        Expression head = isFunction ? null : term();
        String name = isFunction ? tokens.take() : null;
        List<Expression> arguments = new ArrayList<>();
        while (!tokens.peek().isEmpty()
                && !tokens.peek().equals("|")
                && !tokens.peek().equals(")")) {
            arguments.add(term());
        }
        if (piped != null) {
            arguments.add(piped);
        }
        if (isFunction) {
            return function(name, arguments);
        }
        if (arguments.isEmpty()) {
            return head;
        }
        return scope -> call(head.value(scope), values(arguments, scope));
    }

    private Expression function(String name, List<Expression> arguments) {
        if (extraFunctions.containsKey(name)) {
            if (arguments.size() != 1) {
                throw TemplateLexer.invalid("'" + name + "' takes one argument");
            }
            return scope -> {
                String value = extraFunctions
                        .get(name)
                        .apply(TemplateValues.text(arguments.get(0).value(scope)));
                scope.budget().spend(value.length());
                return value;
            };
        }
        TemplateFunctions.require(name);
        if (name.equals("and") || name.equals("or")) {
            return scope -> evaluateShortCircuit(arguments, name.equals("or"), scope);
        }
        return scope -> TemplateFunctions.call(name, values(arguments, scope), scope.budget());
    }

    private static Object evaluateShortCircuit(List<Expression> expressions, boolean stopValue, TemplateScope scope) {
        if (expressions.isEmpty()) {
            throw TemplateLexer.invalid("a function has too few arguments");
        }
        Object value = null;
        for (Expression expression : expressions) {
            value = expression.value(scope);
            if (TemplateValues.isTrue(value) == stopValue) {
                break;
            }
        }
        return value;
    }

    private static List<Object> values(List<Expression> expressions, TemplateScope scope) {
        List<Object> values = new ArrayList<>();
        expressions.forEach(expression -> values.add(expression.value(scope)));
        return values;
    }

    @SuppressWarnings("unchecked")
    private static Object call(Object target, List<Object> arguments) {
        if (target instanceof Function<?, ?> method && arguments.size() == 1) {
            return ((Function<Object, Object>) method).apply(TemplateValues.text(arguments.get(0)));
        }
        throw TemplateLexer.invalid("a value is used like a function");
    }

    private Expression term() {
        String token = tokens.take();
        char c = token.charAt(0);
        Expression value;
        if (c == '(') {
            value = pipeline();
            if (!tokens.take().equals(")")) {
                throw TemplateLexer.invalid("')' is missing");
            }
        } else if (c == '"' || c == '`') {
            String text = TemplateValues.unquote(token);
            value = scope -> text;
        } else if (c == '.') {
            String field = token.substring(1);
            value = field.isEmpty() ? TemplateScope::dot : scope -> scope.field(scope.dot(), field);
        } else if (c == '$') {
            value = scope -> scope.variable(token);
        } else if (NUMBER.matcher(token).matches()) {
            Object number = TemplateValues.number(token);
            value = scope -> number;
        } else if (isConstant(token)) {
            Object constant = token.equals("nil") ? null : (Object) Boolean.valueOf(token);
            value = scope -> constant;
        } else {
            value = function(token, List.of());
        }
        return fields(value);
    }

    /** Parses a chain of fields, such as {@code .B.C}, that directly follows a term. */
    private Expression fields(Expression start) {
        List<String> names = new ArrayList<>();
        while (tokens.atField()) {
            names.add(tokens.take().substring(1));
        }
        if (names.isEmpty()) {
            return start;
        }
        return scope -> {
            Object value = start.value(scope);
            for (String name : names) {
                value = scope.field(value, name);
            }
            return value;
        };
    }

    private static boolean isConstant(String token) {
        return token.equals("true") || token.equals("false") || token.equals("nil");
    }
}
