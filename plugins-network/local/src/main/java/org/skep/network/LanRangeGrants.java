package org.skep.network;

import java.util.List;
import org.skep.api.network.LanRange;
import org.skep.api.swarm.ResourceType;

/** The leader's decisions on the ranges that one node has reported. The name of the resource is the node ID. */
public record LanRangeGrants(String hostname, List<LanRange> granted, List<Refusal> refused) {

    static final ResourceType<LanRangeGrants> TYPE =
            ResourceType.of("lan-ranges", LanRangeGrants.class).deliveredToNodes();

    /** A range that overlaps the granted range {@code otherCidr} of the node {@code otherHostname}. */
    public record Refusal(LanRange range, String otherHostname, String otherCidr) {}
}
