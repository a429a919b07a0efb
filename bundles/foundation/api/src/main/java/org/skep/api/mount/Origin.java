package org.skep.api.mount;

import java.util.List;
import java.util.function.Predicate;

/**
 * A mount source, in the format of the {@code mount} command.
 *
 * @param type the file system type
 * @param source the device or remote path
 * @param options the values for {@code mount -o}
 * @param same tests whether a source in the kernel's mount table is this source; the kernel may spell the source
 *     differently
 */
public record Origin(String type, String source, List<String> options, Predicate<String> same) {
    public Origin {
        options = List.copyOf(options);
    }

    /** Creates a source that the kernel reports exactly as given. */
    public Origin(String type, String source, List<String> options) {
        this(type, source, options, source::equals);
    }
}
