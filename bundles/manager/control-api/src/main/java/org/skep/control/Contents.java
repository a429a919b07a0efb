package org.skep.control;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.skep.protocol.control.Content;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.revision.Requester;

/**
 * Secrets or configs: small files for services. References are a full ID, an exact name, or a unique prefix of an ID.
 * Services receive a new version through a rolling update that follows their own update configuration. No result has a
 * secret's data.
 *
 * @param <T> the object
 * @param <S> the object's specification
 */
public interface Contents<T, S> {

    List<T> list();

    T get(String reference);

    T create(S spec);

    void remove(String reference);

    /**
     * Adds a version, unless the newest version has the same data.
     *
     * @param lastSeenVersion the newest version number that the caller has seen
     * @throws org.skep.api.SkepException {@code OUT_OF_SEQUENCE} if there is a newer version
     */
    ContentUpdate update(String id, long lastSeenVersion, ByteString data, Requester by);

    /**
     * Adds a version with the data of an earlier version.
     *
     * @param targetVersion the number of the earlier version; empty for the previous version
     * @throws org.skep.api.SkepException {@code OUT_OF_SEQUENCE} or {@code NO_SUCH_VERSION}
     */
    ContentUpdate rollback(String id, long lastSeenVersion, OptionalLong targetVersion, Requester by);

    /**
     * Replaces the labels.
     *
     * @param version the object version that the labels were derived from
     * @param expectedData the expected current data; empty to skip the check
     * @throws org.skep.api.SkepException {@code OUT_OF_SEQUENCE}; {@code CONTENT_DIFFERS} if the data does not match
     */
    void relabel(String id, long version, Map<String, String> labels, ByteString expectedData);

    /** Returns the retained versions, newest first. */
    List<Content> history(String reference);
}
