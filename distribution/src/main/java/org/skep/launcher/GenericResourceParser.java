package org.skep.launcher;

import java.util.ArrayList;
import java.util.List;
import org.skep.api.runtime.GenericResource;

/** Parses this host's generic resources: {@code KIND=AMOUNT}, or {@code KIND=NAME} for each named resource. */
final class GenericResourceParser {

    private static final String AMOUNT_PATTERN = "[0-9]{1,18}";

    private final List<GenericResource> all = new ArrayList<>();

    void add(DaemonSetting setting) {
        int equals = setting.value().indexOf('=');
        String kind = equals < 0 ? "" : setting.value().substring(0, equals);
        String value = setting.value().substring(equals + 1);
        if (!kind.matches("[A-Za-z0-9_.-]+") || value.isBlank() || !value.equals(value.strip())) {
            throw setting.invalid("is not of the form kind=name or kind=amount");
        }
        boolean discrete = value.matches(AMOUNT_PATTERN);
        for (GenericResource other : all) {
            if (other.kind().equals(kind)
                    && (discrete || other.name().isEmpty() || other.name().equals(value))) {
                throw setting.invalid("conflicts with another value for " + kind
                        + " (specify one amount, or a unique name for each resource)");
            }
        }
        all.add(discrete ? GenericResource.discrete(kind, Long.parseLong(value)) : GenericResource.named(kind, value));
    }

    List<GenericResource> all() {
        return List.copyOf(all);
    }
}
