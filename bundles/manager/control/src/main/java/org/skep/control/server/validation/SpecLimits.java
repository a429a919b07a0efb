package org.skep.control.server.validation;

import com.google.protobuf.Message;
import java.util.Map;
import org.skep.api.SkepException;

/** Checks the size and the labels of any specification. */
public final class SpecLimits {

    private static final int MAX_SPEC_BYTES = 256 << 10;

    private SpecLimits() {}

    /**
     * The size is limited because every task has a copy of its service's specification, and a change must fit in one
     * Raft log entry.
     */
    public static void checkSize(String noun, Message spec) {
        int size = spec.getSerializedSize();
        if (size > MAX_SPEC_BYTES) {
            throw SkepException.user(
                    "TOO_LARGE", noun + " specification has " + size + " bytes", "at most " + MAX_SPEC_BYTES);
        }
    }

    public static void checkLabels(String noun, Map<String, String> labels) {
        labels.forEach((key, value) -> {
            if (key.isBlank()) {
                throw SkepException.user("INVALID_LABEL", noun + " has a label without a name", "KEY=VALUE");
            }
        });
    }
}
