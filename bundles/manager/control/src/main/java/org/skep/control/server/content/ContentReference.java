package org.skep.control.server.content;

import org.skep.protocol.FileTarget;

/**
 * A service's reference to a secret or config.
 *
 * @param id the ID of the version that the tasks receive
 * @param env the variable that receives a secret; empty for a file
 */
public record ContentReference(String id, String name, FileTarget file, String env) {

    public ContentReference withVersion(String versionId, String currentName) {
        return new ContentReference(versionId, currentName, file, env);
    }
}
