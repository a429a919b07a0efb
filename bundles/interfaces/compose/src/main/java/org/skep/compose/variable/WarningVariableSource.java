package org.skep.compose.variable;

import java.util.function.Function;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.SourcePosition;

/** Supplies variables for the string at a position, and warns once about each variable that is not set. */
record WarningVariableSource(Function<String, String> values, SourcePosition position, ProblemCollector problems)
        implements Interpolation.VariableSource {

    @Override
    public String lookUp(String name) {
        return values.apply(name);
    }

    @Override
    public void reportUnset(String name) {
        problems.warnOnce(position, "the variable " + name + " is not set, so it defaults to an empty string");
    }
}
