package org.skep.agent.secret;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.skep.agent.support.DependencyUnavailableException;
import org.skep.api.SkepException;
import org.skep.protocol.Assignment;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.Driver;

/**
 * Caches the secrets and configs that the manager sends. Each secret or config arrives with the first task that needs
 * it, and is removed with the last such task. A disconnected node keeps the cached data. Thread-safe.
 */
public final class SecretCache {

    /** The secrets and configs, by ID. Empty until a manager has sent the complete set. */
    private volatile Optional<Map<String, Content>> contents = Optional.empty();

    /** @param isTemplate whether the data must be expanded for each task */
    record Content(ByteString data, boolean isTemplate) {

        private static Content of(ByteString data, Driver templating) {
            return new Content(data, !templating.getName().isEmpty());
        }

        /** Omits the data, so that secrets do not appear in logs or error messages. */
        @Override
        public String toString() {
            return "Content[" + data.size() + " bytes]";
        }
    }

    /** Called by one thread, in the order of messages. */
    public void apply(AssignmentsMessage message) {
        boolean complete = message.getType() == AssignmentsMessage.Type.COMPLETE;
        if (!complete
                && message.getChangesList().stream().noneMatch(change -> isSecretOrConfig(change.getAssignment()))) {
            return;
        }
        Map<String, Content> next = new HashMap<>(complete ? Map.of() : contents.orElse(Map.of()));
        for (AssignmentChange change : message.getChangesList()) {
            Assignment item = change.getAssignment();
            boolean update = change.getAction() == AssignmentChange.AssignmentAction.UPDATE;
            if (isSecretOrConfig(item) && !update) {
                next.remove(
                        item.hasSecret()
                                ? item.getSecret().getId()
                                : item.getConfig().getId());
            } else if (item.hasSecret()) {
                var spec = item.getSecret().getSpec();
                next.put(item.getSecret().getId(), Content.of(spec.getData(), spec.getTemplating()));
            } else if (item.hasConfig()) {
                var spec = item.getConfig().getSpec();
                next.put(item.getConfig().getId(), Content.of(spec.getData(), spec.getTemplating()));
            }
        }
        contents = Optional.of(next);
    }

    private static boolean isSecretOrConfig(Assignment item) {
        return item.hasSecret() || item.hasConfig();
    }

    /**
     * @throws DependencyUnavailableException if no manager has sent the complete set yet
     * @throws SkepException if there is no such secret or config
     */
    Content get(SecretOrConfigReference reference) {
        Map<String, Content> all = contents.orElseThrow(
                () -> new DependencyUnavailableException("waiting for a manager to send " + reference));
        return Optional.ofNullable(all.get(reference.id()))
                .orElseThrow(() -> SkepException.state(
                        "DATA_MISSING", reference + " no longer exists in the swarm", "update the service"));
    }
}
