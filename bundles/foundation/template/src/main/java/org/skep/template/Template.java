package org.skep.template;

import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.skep.api.SkepException;

/**
 * A Go template, as accepted by {@code --format}. Supports fields, variables, pipelines, {@code if}, {@code range},
 * {@code with}, and Docker's functions. The data is a tree of maps, lists and scalar values. A {@link Function} in the
 * tree acts as a method with one argument.
 */
public final class Template {

    private static final String ERROR_CODE_PREFIX = "TEMPLATE_";

    private final TemplateNode root;

    private Template(TemplateNode root) {
        this.root = root;
    }

    /** @throws SkepException if the syntax is invalid */
    public static Template parse(String text) {
        return parse(text, Map.of());
    }

    /**
     * As {@link #parse(String)}.
     *
     * @param functions additional functions, each with one string argument
     */
    public static Template parse(String text, Map<String, UnaryOperator<String>> functions) {
        return new Template(TemplateParser.parse(text, functions));
    }

    /** @throws SkepException if the template does not match the data */
    public String render(Object data) {
        StringBuilder out = new StringBuilder();
        root.render(TemplateScope.of(data), out);
        return out.toString();
    }

    /**
     * Returns whether the exception is a template error, that is, whether it comes from parsing or rendering a
     * template.
     */
    public static boolean isWrong(SkepException e) {
        return e.code().startsWith(ERROR_CODE_PREFIX);
    }

    /** Replaces the escape sequences {@code \t} and {@code \n}, as users type them in a shell. */
    public static String unescape(String format) {
        return format.replace("\\t", "\t").replace("\\n", "\n");
    }
}
