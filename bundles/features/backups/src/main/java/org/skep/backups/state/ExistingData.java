package org.skep.backups.state;

import java.util.List;
import org.skep.api.swarm.ResourceType;

/** The IDs of the volumes whose data a node already had when it joined a restored swarm. The name is the node's ID. */
public record ExistingData(List<String> volumeIds) {

    public static final ResourceType<ExistingData> TYPE = ResourceType.of("existing-data", ExistingData.class);
}
