package org.skep.images.internal;

import org.skep.api.swarm.ResourceType;

/** The replicated record of a tag. */
public record StoredTag(String repository, String tag, String digest) {

    static final ResourceType<StoredTag> TYPE = ResourceType.of("tag", StoredTag.class);

    /** The source of a built image, which names the image like a tag. */
    static final ResourceType<StoredTag> SOURCE_TYPE = ResourceType.of("source", StoredTag.class);

    static String key(String repository, String tag) {
        return repository + ":" + tag;
    }

    /** Returns the name of the resource. */
    String key() {
        return key(repository, tag);
    }

    String manifestKey() {
        return StoredManifest.key(repository, digest);
    }
}
