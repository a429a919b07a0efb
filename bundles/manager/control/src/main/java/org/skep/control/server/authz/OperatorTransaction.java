package org.skep.control.server.authz;

import com.google.protobuf.Message;
import java.util.Optional;
import org.skep.api.command.StackScope;
import org.skep.control.access.Principal;
import org.skep.control.server.content.ContentKind;
import org.skep.protocol.Config;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Secret;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.store.ForwardingView;
import org.skep.store.Kind;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Wraps the transaction of a user who lacks the host access permission. The wrapper checks the objects that are written
 * instead of the request, so one rule covers updates, rollbacks, stacks, and new versions of secrets and configs.
 */
public record OperatorTransaction(Transaction tx, Principal caller, StackScope scope)
        implements Transaction, ForwardingView {

    @Override
    public void create(Message object) {
        HostAccessPolicy policy = new HostAccessPolicy(tx, scope);
        Message checked = object;
        if (object instanceof Service service) {
            policy.checkService(caller, Service.getDefaultInstance(), service);
        } else if (object instanceof Secret secret) {
            checked = RestrictedContent.checkAndMark(policy, caller, ContentKind.SECRET, secret);
        } else if (object instanceof Config config) {
            checked = RestrictedContent.checkAndMark(policy, caller, ContentKind.CONFIG, config);
        } else if (object instanceof Volume volume && policy.restrictsOperators()) {
            HostAccessPolicy.checkVolume(
                    caller, Names.of(volume), volume.getSpec().getDriver());
            policy.checkVolumeUse(caller, Names.of(volume));
        } else if (object instanceof Network network && policy.restrictsOperators() && !policy.isIsolated(network)) {
            HostAccessPolicy.checkNetwork(caller, Names.of(network));
        }
        tx.create(checked);
    }

    @Override
    public void update(Message object) {
        HostAccessPolicy policy = new HostAccessPolicy(tx, scope);
        if (object instanceof Service service) {
            tx.services().get(service.getId()).ifPresent(before -> {
                policy.checkService(caller, before, service);
                policy.checkRollbackTarget(caller, before, service);
            });
        } else if (object instanceof Volume volume
                && !tx.volumes().get(volume.getId()).equals(Optional.of(volume))) {
            policy.checkVolumeUse(caller, Names.of(volume));
        }
        tx.update(object);
    }

    @Override
    public void delete(Kind kind, String id) {
        tx.delete(kind, id);
    }

    @Override
    public View delegate() {
        return tx;
    }
}
