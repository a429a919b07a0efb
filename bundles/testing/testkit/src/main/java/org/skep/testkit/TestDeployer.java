package org.skep.testkit;

import com.google.protobuf.ByteString;
import java.time.InstantSource;
import java.util.OptionalLong;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.control.Stacks;
import org.skep.control.server.content.write.ContentOperations;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Times;
import org.skep.protocol.control.UpdateContentRequest;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.Revisions;
import org.skep.stacks.StackOperations;
import org.skep.store.testing.TestStore;

/** Changes the services, stacks and secrets of a {@link TestSwarm} as the user {@code test}. */
record TestDeployer(TestStore store, InstantSource clock, TestManager manager) {
    private static final Requester USER = Requester.newBuilder().setUser("test").build();

    String deploy(TestService service) {
        ServiceSpec spec = service.spec();
        Service stored = store.view()
                .services()
                .named(spec.getAnnotations().getName())
                .map(old -> manager.services()
                        .update(old.getId(), old.getMeta().getVersion().getIndex(), spec, USER))
                .orElseGet(() -> manager.services().create(spec, USER));
        return stored.getId();
    }

    void setStopped(String name, boolean stopped) {
        Service service = manager.services().get(name);
        ServiceSpec.Builder spec = service.getSpec().toBuilder();
        if (spec.hasReplicated()) {
            spec.getReplicatedBuilder().setResting(stopped).setReplicas(stopped ? 0 : service.getReplicasBeforeStop());
        } else {
            spec.setStopped(stopped);
        }
        manager.services()
                .update(service.getId(), service.getMeta().getVersion().getIndex(), spec.build(), USER);
    }

    void rollBack(String name) {
        Service service = manager.services().get(name);
        manager.services()
                .rollback(service.getId(), service.getMeta().getVersion().getIndex(), OptionalLong.empty(), USER);
    }

    void deployStack(String name, String commit, TestService... members) {
        StackSpec.Builder spec = StackSpec.newBuilder().setRollbackOnFailure(true);
        for (TestService member : members) {
            spec.addServices(member.label(Stacks.LABEL, name).spec());
        }
        manager.stacks().deploy(new StackOperations.DeployRequest(name, spec.build(), true, USER, commit), false);
    }

    void rollBackStack(String name) {
        manager.stacks().rollback(name, 0, USER, false);
    }

    void recordRelease(String stack, ReleaseInfo.Result result) {
        StackRelease.Builder release = StackRelease.newBuilder()
                .setResult(StackRelease.Result.valueOf(result.name()))
                .setFinishedAt(Times.timestamp(clock.instant()));
        store.write(tx ->
                Revisions.record(tx, stack, Revision.newBuilder().setBy(USER).setRelease(release)));
    }

    void setSecret(String name, String text) {
        ContentOperations<Secret, SecretSpec> secrets = ContentOperations.secrets(manager.managerStore());
        ByteString data = ByteString.copyFromUtf8(text);
        if (store.view().secrets().named(name).isEmpty()) {
            SecretSpec.Builder spec = SecretSpec.newBuilder().setData(data);
            spec.getAnnotationsBuilder().setName(name);
            secrets.create(spec.build());
        } else {
            secrets.update(UpdateContentRequest.newBuilder()
                    .setId(name)
                    .setAfter(secrets.history(name).get(0).getNumber())
                    .setData(data)
                    .setBy(USER)
                    .build());
        }
    }
}
