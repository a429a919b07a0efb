package org.skep.compose.variable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;
import org.skep.compose.variable.Interpolation.BadTemplateException;

/** Interpolates the values of a YAML tree, using the environment of each value's file. Keys are not interpolated. */
public final class NodeInterpolator {

    private final ProblemCollector problems;

    public NodeInterpolator(ProblemCollector problems) {
        this.problems = problems;
    }

    public YamlNode interpolate(YamlNode node) {
        if (node instanceof Scalar scalar) {
            return interpolate(scalar);
        }
        if (node instanceof Sequence items) {
            List<YamlNode> interpolated =
                    items.items().stream().map(this::interpolate).toList();
            return new Sequence(items.position(), items.tag(), interpolated);
        }
        return interpolate((Mapping) node);
    }

    /** Returns the same instance if nothing changes, which is the common case. */
    private Mapping interpolate(Mapping mapping) {
        Map<String, Field> interpolated = new HashMap<>();
        mapping.fields().forEach((key, field) -> {
            YamlNode value = interpolate(field.value());
            if (value != field.value()) {
                interpolated.put(key, new Field(field.keyPosition(), value));
            }
        });
        if (interpolated.isEmpty()) {
            return mapping;
        }
        Map<String, Field> all = new LinkedHashMap<>(mapping.fields());
        all.putAll(interpolated);
        return new Mapping(mapping.position(), mapping.tag(), all);
    }

    private Scalar interpolate(Scalar scalar) {
        if (scalar.text().indexOf('$') < 0) {
            return scalar;
        }
        var variables = new WarningVariableSource(scalar.position().origin()::variable, scalar.position(), problems);
        try {
            String text = Interpolation.expand(scalar.text(), variables);
            return new Scalar(scalar.position(), scalar.tag(), text, scalar.quoted(), scalar.text());
        } catch (BadTemplateException e) {
            problems.error(scalar.position(), ProblemCollector.quote(scalar.text()) + ": " + e.getMessage());
            return Scalar.missing(scalar.position());
        }
    }
}
