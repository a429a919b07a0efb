package org.skep.images.internal;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * An image in an archive.
 *
 * @param names the names in the archive, which may have any registry host
 * @param children the manifests that {@code root} lists, if {@code root} is an index
 */
record ArchiveImage(List<String> names, Content root, List<Content> children) {

    /** A manifest or an index. */
    record Content(String mediaType, ByteString bytes) {}
}
