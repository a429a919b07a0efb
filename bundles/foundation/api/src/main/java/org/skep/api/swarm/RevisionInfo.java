package org.skep.api.swarm;

import java.time.Instant;

/**
 * An entry of {@code service history}.
 *
 * @param user empty if the swarm made the change
 * @param image the image without its digest
 */
public record RevisionInfo(long number, Instant createdAt, String user, String image, boolean rollback) {}
