package org.skep.plugin.host.query;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.skep.agent.request.NodeRequestProvider;
import org.skep.agent.request.NodeRequestTask;
import org.skep.agent.request.VolumeDirectories;
import org.skep.api.file.IoReasons;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.protocol.extension.PluginQuery;
import org.skep.protocol.extension.PluginQueryResult;
import org.skep.protocol.extension.PluginValue;
import org.skep.protocol.extension.PluginValues;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.Problem;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.WorkerSession;

/**
 * On each node, passes a query to the plug-in's handler. Handlers are looked up for each query, because a reference
 * from the agent to plug-ins could form a cycle.
 */
@Component
public final class NodeQueryDispatcher implements NodeRequestProvider {

    private static final int MAX_RESPONSE_BYTES = 2_000_000;

    private final BundleContext context;

    @Activate
    public NodeQueryDispatcher(BundleContext context) {
        this.context = context;
    }

    @Override
    public boolean start(
            ReachRequest request, WorkerSession session, VolumeDirectories volumes, ExecutorService blockingExecutor) {
        if (request.hasPluginQuery()) {
            NodeRequestTask task = new NodeRequestTask(() -> respond(request.getPluginQuery()));
            task.start(blockingExecutor, session.converse(request.getId(), task));
        }
        return request.hasPluginQuery();
    }

    private FromNode respond(PluginQuery query) throws InterruptedException {
        try {
            Optional<PluginValue> response = dispatch(query);
            if (response.isEmpty()) {
                return problem(query, "is stopped, or has no handler for the query " + query.getName());
            }
            if (response.get().getSerializedSize() > MAX_RESPONSE_BYTES) {
                return problem(query, "sent a response of more than " + MAX_RESPONSE_BYTES + " bytes");
            }
            return FromNode.newBuilder()
                    .setPluginQuery(PluginQueryResult.newBuilder().setResponse(response.get()))
                    .build();
        } catch (IOException e) {
            return problem(query, "failed: " + IoReasons.of(e));
        } catch (InvalidSyntaxException | RuntimeException | LinkageError e) {
            return problem(query, "failed with " + e);
        }
    }

    private Optional<PluginValue> dispatch(PluginQuery query)
            throws InvalidSyntaxException, IOException, InterruptedException {
        for (ServiceReference<?> reference : context.getServiceReferences(NodeQueryHandler.class, null)) {
            Bundle bundle = reference.getBundle();
            if (bundle == null || !query.getOwner().equals(bundle.getSymbolicName())) {
                continue;
            }
            try {
                if (context.getService(reference) instanceof NodeQueryHandler<?, ?> handler
                        && handler.query().name().equals(query.getName())) {
                    return Optional.of(call(handler, query.getRequest()));
                }
            } finally {
                context.ungetService(reference);
            }
        }
        return Optional.empty();
    }

    private static <Q extends Record> PluginValue call(NodeQueryHandler<Q, ?> handler, PluginValue request)
            throws IOException, InterruptedException {
        return PluginValues.encode(
                handler.handle(PluginValues.decode(request, handler.query().requestType())));
    }

    private static FromNode problem(PluginQuery query, String text) {
        String message = ("plug-in " + query.getOwner() + " " + text).replaceAll("\\p{Cntrl}", " ");
        return FromNode.newBuilder()
                .setProblem(Problem.newBuilder().setCode("PLUGIN_FAILED").setMessage(message))
                .build();
    }
}
