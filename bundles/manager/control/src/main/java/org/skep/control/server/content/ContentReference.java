package org.skep.control.server.content;

import org.skep.protocol.FileTarget;

/**
 * A service's reference to a secret or config.
 *
 * @param id the ID of the version that the tasks receive
 */
public record ContentReference(String id, String name, FileTarget file) {}
