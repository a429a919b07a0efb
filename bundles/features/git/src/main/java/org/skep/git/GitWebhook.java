package org.skep.git;

import java.io.IOException;
import java.util.Optional;
import org.skep.api.file.TextLines;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.webhook.WebhookHandler;

/** Starts a check of a stack's repository. The body is only verified, so a sender cannot choose what is deployed. */
record GitWebhook(Swarm swarm) implements WebhookHandler {

    @Override
    public String name() {
        return "git";
    }

    @Override
    public Response handle(Request request) throws IOException, InterruptedException {
        SwarmView view = swarm.localView();
        String name = request.path();
        Optional<String> key = GitStack.find(view, name)
                .map(stack -> stack.source().webhookSecret())
                .filter(secret -> !secret.isEmpty())
                .flatMap(view::secret)
                .map(secret -> TextLines.stripByteOrderMark(secret.reveal()).strip())
                .filter(secret -> !secret.isEmpty());
        // The response does not reveal which stacks exist.
        if (key.isEmpty() || !WebhookSignature.isValid(request, key.get())) {
            return new Response(403, "the signature is wrong, or the stack has no webhook");
        }
        boolean accepted = swarm.compute(tx -> {
            Optional<GitStack> active = GitStack.find(tx, name).filter(stack -> !stack.has(SyncState.SUSPENSION));
            active.ifPresent(stack -> tx.put(SyncState.POLL_REQUEST, name, SyncState.Request.create()));
            return active.isPresent();
        });
        return accepted ? new Response(202, "checking the repository") : new Response(200, "the stack is suspended");
    }
}
