package org.skep.control.server.content;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.skep.api.SkepException;
import org.skep.control.server.validation.NameValidator;
import org.skep.control.server.validation.SpecLimits;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.template.Template;

/** Validates a secret or config without reading the cluster state. */
public final class ContentValidator {

    /** The only supported template driver. */
    private static final String GOLANG = "golang";

    /** Stubs for the functions that a template can call on the task's node. */
    private static final Map<String, UnaryOperator<String>> FUNCTIONS = Map.of(
            "secret", UnaryOperator.identity(), "config", UnaryOperator.identity(), "env", UnaryOperator.identity());

    private ContentValidator() {}

    public static void check(ContentKind<?> kind, Annotations annotations, ByteString data, Driver templating) {
        NameValidator.checkFileLike(kind.noun(), annotations.getName());
        SpecLimits.checkLabels(kind.noun(), annotations.getLabelsMap());
        SpecLimits.checkSize(kind.noun(), annotations);
        if (!templating.getName().isEmpty() && !templating.getName().equals(GOLANG)) {
            throw invalid(
                    kind,
                    "\"" + ErrorValues.sanitize(templating.getName()) + "\" is not a template driver",
                    "use " + GOLANG);
        }
        checkData(kind, annotations.getName(), data, templating);
    }

    public static void checkData(ContentKind<?> kind, String name, ByteString data, Driver templating) {
        int bytes = data.size();
        if (bytes < 1 || bytes > kind.maxBytes()) {
            throw invalid(
                    kind,
                    kind.noun() + " " + name + (bytes == 0 ? " is empty" : " has " + bytes + " bytes"),
                    "from 1 to " + kind.maxBytes() + " bytes");
        }
        if (!templating.getName().isEmpty()) {
            checkTemplate(kind, name, data);
        }
    }

    /** Checks the syntax only. The task's node reports errors in rendering. */
    private static void checkTemplate(ContentKind<?> kind, String name, ByteString data) {
        try {
            Template.parse(data.toStringUtf8(), FUNCTIONS);
        } catch (SkepException e) {
            // The parser's message may quote the template, which must not happen for a secret.
            throw invalid(
                    kind,
                    kind.noun() + " " + name + (kind.readable() ? ": " + e.getMessage() : " is not a valid template"),
                    kind.readable() ? e.hint() : "");
        }
    }

    private static SkepException invalid(ContentKind<?> kind, String message, String hint) {
        return SkepException.user("INVALID_" + kind.kind(), message, hint);
    }
}
