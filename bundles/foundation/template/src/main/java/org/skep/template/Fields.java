package org.skep.template;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * A map that behaves like a Go struct: an unknown field is an error, and the value is true even if it has no fields.
 */
public final class Fields extends AbstractMap<String, Object> {

    private final Map<String, Object> fields;

    private Fields(Map<String, Object> fields) {
        this.fields = fields;
    }

    public static Fields of(Map<String, Object> fields) {
        return new Fields(Collections.unmodifiableMap(new LinkedHashMap<>(fields)));
    }

    @Override
    public Set<Entry<String, Object>> entrySet() {
        return fields.entrySet();
    }

    @Override
    public boolean containsKey(Object name) {
        return fields.containsKey(name);
    }

    @Override
    public Object get(Object name) {
        return fields.get(name);
    }
}
