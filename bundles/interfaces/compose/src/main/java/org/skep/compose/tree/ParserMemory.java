package org.skep.compose.tree;

import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.util.RequestMemory;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;

/** Reserves memory for each use of a value or a file, because a small project can use a large part many times. */
public final class ParserMemory {

    /** The memory of a value in the tree and in the trees that are derived from that tree. */
    public static final int VALUE_BYTES = 400;

    /** The copies of a text in the derived trees and in the specification. */
    public static final int BYTES_PER_CHARACTER = 4;

    private ParserMemory() {}

    /** Also ends the parsing after Ctrl-C, because all work that grows with the input reserves memory. */
    public static void reserve(long bytes) {
        if (Thread.currentThread().isInterrupted()) {
            throw SkepException.user(ErrorCodes.INTERRUPTED, "interrupted while the Compose files were read", "");
        }
        RequestMemory.current().reserve(bytes);
    }

    /** Reserves memory for one more use of the node. */
    public static void reserveCopy(YamlNode node) {
        reserve(VALUE_BYTES);
        if (node instanceof Scalar scalar) {
            reserve((long) BYTES_PER_CHARACTER * scalar.text().length());
        } else if (node instanceof Sequence sequence) {
            sequence.items().forEach(ParserMemory::reserveCopy);
        } else if (node instanceof Mapping mapping) {
            mapping.fields().forEach((key, field) -> {
                reserve(VALUE_BYTES + (long) BYTES_PER_CHARACTER * key.length());
                reserveCopy(field.value());
            });
        }
    }
}
