package org.skep.overview.snapshot;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads the fields of an object in a snapshot. A missing field is empty or zero. */
public record SnapshotObject(String id, Map<?, ?> values) {

    static SnapshotObject of(String id, Object value) {
        return new SnapshotObject(id, value instanceof Map<?, ?> map ? map : Map.of());
    }

    public String text(String field) {
        return Objects.toString(values.get(field), "");
    }

    public long number(String field) {
        return values.get(field) instanceof Number number ? number.longValue() : 0;
    }

    public SnapshotObject object(String field) {
        return of("", values.get(field));
    }

    public List<?> list(String field) {
        return values.get(field) instanceof List<?> list ? list : List.of();
    }

    public List<SnapshotObject> objects(String field) {
        return list(field).stream().map(value -> of("", value)).toList();
    }
}
