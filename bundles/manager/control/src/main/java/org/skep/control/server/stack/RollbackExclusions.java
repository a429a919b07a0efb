package org.skep.control.server.stack;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.stack.StackOperations.DeployRequest;
import org.skep.protocol.Annotations;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackSpec;
import org.skep.store.Revisions;
import org.skep.store.View;

/**
 * Finds the objects that a stack rollback must not touch. If no deploy has changed an object since the target revision,
 * the rollback keeps the changes that users made directly to the object.
 *
 * @param lastDeployed the specification of the stack's newest revision; empty if nothing is excluded
 */
record RollbackExclusions(StackSpec lastDeployed, StackMembers members) {

    /** Nothing is excluded from a normal deploy, or from a rollback to the newest revision. */
    static RollbackExclusions of(DeployRequest request, View view) {
        return new RollbackExclusions(
                Revisions.of(view, Revisions.ofStack(request.stack())).stream()
                        .findFirst()
                        .filter(newest -> request.rollbackTo() != 0 && request.rollbackTo() != newest.getNumber())
                        .map(Revision::getStack)
                        .orElse(StackSpec.getDefaultInstance()),
                new StackMembers(request.stack(), view));
    }

    boolean excludes(SecretSpec secret) {
        return lastDeployed.getSecretsList().contains(secret) && exists(ContentKind.SECRET, secret.getAnnotations());
    }

    boolean excludes(ConfigSpec config) {
        return lastDeployed.getConfigsList().contains(config) && exists(ContentKind.CONFIG, config.getAnnotations());
    }

    private boolean exists(ContentKind<?> kind, Annotations annotations) {
        return members.contents(kind).stream()
                .anyMatch(content -> content.name().equals(annotations.getName()));
    }

    /**
     * Returns the service specifications that the rollback applies.
     *
     * @param newContent whether secrets or configs change; new versions also apply to excluded services
     */
    List<ServiceSpec> servicesToDeploy(StackSpec revision, boolean newContent) {
        List<ServiceSpec> wanted = new ArrayList<>();
        for (ServiceSpec service : revision.getServicesList()) {
            Optional<ServiceSpec> current = currentSpecIfExcluded(service);
            if (current.isEmpty() || newContent) {
                wanted.add(current.orElse(service));
            }
        }
        return wanted;
    }

    /** Returns the service's current specification if the service is excluded. */
    private Optional<ServiceSpec> currentSpecIfExcluded(ServiceSpec service) {
        return lastDeployed.getServicesList().stream()
                .filter(spec -> spec.getAnnotations().equals(service.getAnnotations())
                        && StackImagePinning.keepResolvedImage(spec, service).equals(spec))
                .findFirst()
                .flatMap(same ->
                        members.view().services().named(service.getAnnotations().getName()))
                .map(Service::getSpec);
    }
}
