package org.skep.docker.json;

import java.util.ArrayList;
import java.util.List;
import org.skep.protocol.ServiceSpec;

/**
 * A run of adjacent service spec fields that belong to the same object in Docker API JSON.
 *
 * @param path the path of the JSON object
 * @param part the nested protobuf message that contains the fields
 */
record FieldGroup(List<String> path, Part<?, ?> part, List<Field<?>> fields) {

    FieldGroup {
        path = List.copyOf(path);
        fields = List.copyOf(fields);
    }

    /** Groups consecutive fields that belong to the same message, keeping their order. */
    static List<FieldGroup> of(List<Field<?>> fields) {
        List<FieldGroup> groups = new ArrayList<>();
        int first = 0;
        for (int next = 1; next <= fields.size(); next++) {
            Part<?, ?> part = fields.get(first).part();
            if (next == fields.size() || fields.get(next).part() != part) {
                groups.add(new FieldGroup(Tree.splitPath(part.path()), part, fields.subList(first, next)));
                first = next;
            }
        }
        return List.copyOf(groups);
    }

    void write(ServiceSpec spec, Tree tree) {
        if (part.present().test(spec)) {
            Tree object = tree.at(path);
            for (Field<?> field : fields) {
                field.write(spec, object);
            }
        }
    }

    void read(JsonValue json, ServiceSpec.Builder spec) {
        JsonValue object = json.find(path);
        if (object != null) {
            part.begin().accept(spec);
            for (Field<?> field : fields) {
                field.read(object, spec);
            }
        }
    }

    /** Equivalent to {@link #write} followed by {@link #read}. */
    void copy(ServiceSpec from, ServiceSpec.Builder to) {
        if (part.present().test(from)) {
            part.begin().accept(to);
            for (Field<?> field : fields) {
                field.copy(from, to);
            }
        }
    }
}
