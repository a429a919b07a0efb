package org.skep.template;

import java.util.Map;
import org.skep.api.SkepException;

/**
 * The value of a field that an object does not have. Many fields are optional, so a template may test for a missing
 * field, but printing it is an error.
 */
record MissingField(String name, Map<?, ?> owner) {

    SkepException toException() {
        return SkepException.user(
                "TEMPLATE_FIELD_UNKNOWN",
                "invalid template: there is no field '" + name + "'",
                "fields are " + String.join(", ", TemplateValues.names(owner)));
    }

    /** Returns null for a missing field, and any other value unchanged. */
    static Object toNull(Object value) {
        return value instanceof MissingField ? null : value;
    }
}
