package org.skep.simulation.host;

import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;
import org.skep.reboot.RebootAgent;

/** Reboots hosts on the leader's order, in place of the {@link RebootAgent}, which starts a real program. */
public record HostReboots(HostRequests hosts) implements NodeQueryHandler<RebootAgent.Request, RebootAgent.Status> {

    private static final int BOOT_SECONDS = 20;

    public void execute(SwarmView view) {
        for (Resource<RebootAgent.Order> order : view.resources(ResourceType.of("order", RebootAgent.Order.class))) {
            hosts.findConnected(order.name())
                    .filter(host -> host.bootId().equals(order.value().bootId()))
                    .ifPresent(host -> {
                        host.powerOff(/* orderly= */ true);
                        host.time.after(BOOT_SECONDS, host::startDaemon);
                    });
        }
    }

    @Override
    public NodeQuery<RebootAgent.Request, RebootAgent.Status> query() {
        return new NodeQuery<>("status", RebootAgent.Request.class, RebootAgent.Status.class);
    }

    @Override
    public RebootAgent.Status handle(RebootAgent.Request request) {
        return new RebootAgent.Status(request.question() == RebootAgent.Question.PRESENT, "");
    }
}
