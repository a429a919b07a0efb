package org.skep.control.server.endpoint;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.control.access.Permission;
import org.skep.control.access.Principal;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReference;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.service.TaskOperations;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.control.CreateServiceRequest;
import org.skep.protocol.control.DeployStackRequest;
import org.skep.protocol.control.ExecCall;
import org.skep.protocol.control.RollbackServiceRequest;
import org.skep.protocol.control.RollbackStackRequest;
import org.skep.protocol.control.UpdateContentRequest;
import org.skep.protocol.control.UpdateServiceRequest;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackSpec;
import org.skep.store.Revisions;
import org.skep.store.View;

/**
 * Checks host access on the calling manager, because a leader below {@link FeatureLevel#ACCESS_CONTROL} does not check
 * it. While the swarm has a manager below that level, this check rejects every operator request that may change a
 * privileged task.
 */
public record OlderLeaderCheck(View view, Principal caller) {

    public void check(Message request) {
        if (view.cluster()
                        .filter(cluster -> cluster.getFeatureLevel() < FeatureLevel.ACCESS_CONTROL)
                        .isPresent()
                && !FeatureLevel.lackedBy(view.nodes().all(), FeatureLevel.ACCESS_CONTROL)
                        .isEmpty()
                && affectedTaskSpecs(request)
                        .anyMatch(task -> task.getContainer().hasHost())) {
            caller.require(
                    Permission.HOST_ACCESS,
                    () -> "a request that may affect a service with privileges, devices or namespaces of its hosts");
        }
    }

    private Stream<TaskSpec> affectedTaskSpecs(Message request) {
        if (request instanceof CreateServiceRequest create) {
            return Stream.of(create.getSpec().getTask());
        }
        if (request instanceof UpdateServiceRequest update) {
            TaskSpec requested = update.getSpec().getTask();
            boolean taskUnchanged = view.services()
                    .get(update.getId())
                    .filter(service -> service.getMeta().getVersion().equals(update.getVersion()))
                    .filter(service -> service.getSpec().getTask().equals(requested))
                    .isPresent();
            return taskUnchanged ? Stream.empty() : Stream.of(requested);
        }
        if (request instanceof RollbackServiceRequest rollback) {
            return Stream.concat(
                            view.services().get(rollback.getId()).map(Service::getPreviousSpec).stream(),
                            Revisions.of(view, rollback.getId()).stream().map(Revision::getSpec))
                    .map(ServiceSpec::getTask);
        }
        if (request instanceof DeployStackRequest deploy && !deploy.getDryRun()) {
            return affectedTaskSpecs(deploy.getSpec());
        }
        if (request instanceof RollbackStackRequest rollback && !rollback.getDryRun()) {
            return Revisions.of(view, Revisions.ofStack(rollback.getStack())).stream()
                    .flatMap(revision -> affectedTaskSpecs(revision.getStack()));
        }
        if (request instanceof UpdateContentRequest content) {
            return taskSpecsUsing(use ->
                    StoredContent.firstVersionId(use.id()).equals(StoredContent.firstVersionId(content.getId())));
        }
        if (request instanceof ExecCall exec) {
            // Check all tasks of the service, because the leader may resolve the name to a different task.
            Task task = TaskOperations.find(view, exec.getStart().getTaskId());
            return Stream.concat(Stream.of(task), view.tasks().allOfService(task.getServiceId()).stream())
                    .map(Task::getSpec);
        }
        return Stream.empty();
    }

    private Stream<TaskSpec> affectedTaskSpecs(StackSpec stack) {
        List<String> secretAndConfigNames = Stream.concat(
                        stack.getSecretsList().stream()
                                .map(secret -> secret.getAnnotations().getName()),
                        stack.getConfigsList().stream()
                                .map(config -> config.getAnnotations().getName()))
                .toList();
        return Stream.concat(
                stack.getServicesList().stream().map(ServiceSpec::getTask),
                taskSpecsUsing(use -> secretAndConfigNames.stream().anyMatch(use.name()::equalsIgnoreCase)));
    }

    private Stream<TaskSpec> taskSpecsUsing(Predicate<ContentReference> referenceFilter) {
        return view.services().all().stream()
                .map(service -> service.getSpec().getTask())
                .filter(task -> ContentKind.ALL.stream()
                        .flatMap(kind -> kind.references().apply(task.getContainer()).stream())
                        .anyMatch(referenceFilter));
    }
}
