package org.skep.backups.state;

import org.skep.api.swarm.ResourceType;

/** Records that a backup has warned about a database. The resource's name is the ID of the volume. */
public record DatabaseWarning() {

    public static final ResourceType<DatabaseWarning> TYPE = ResourceType.of("database-warning", DatabaseWarning.class);
}
