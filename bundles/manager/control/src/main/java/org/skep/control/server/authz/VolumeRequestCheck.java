package org.skep.control.server.authz;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.access.Permission;
import org.skep.control.access.Principal;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.volume.VolumeSnapshotRequest;
import org.skep.store.View;

/**
 * Checks the volumes that a request names. {@link OperatorTransaction} is not sufficient for these requests, because
 * some act on nodes before they write, or write through a lease.
 */
record VolumeRequestCheck(View view, Principal caller) {

    /** The field in which each request for an existing volume has the volume's name or ID. */
    private static final String REFERENCE = "reference";

    /** @param request the request of a method that needs {@link Permission#MANAGE_VOLUMES} */
    void check(Message request) {
        HostAccessPolicy policy = new HostAccessPolicy(view);
        FieldDescriptor field = request.getDescriptorForType().findFieldByName(REFERENCE);
        if (field == null || caller.has(Permission.HOST_ACCESS) || !policy.restrictsOperators()) {
            return;
        }
        Volume volume = ReferenceResolver.volume(view, (String) request.getField(field));
        String name = Names.of(volume);
        if (request instanceof RemoveVolumeRequest) {
            // A prune skips a volume that is in use, but fails for any other error.
            policy.findPrivilegedUser(List.of(VolumeNamePattern.exactly(name))).ifPresent(service -> {
                throw SkepException.state(
                        ErrorCodes.IN_USE,
                        "cannot remove volume " + name + ": the privileged service " + service + " may mount it",
                        "remove the service first, or ask an admin");
            });
            return;
        }
        policy.checkVolumeUse(caller, name);
        if (request instanceof VolumeSnapshotRequest restore
                && !restore.getSelection().getSourceVolume().isEmpty()) {
            policy.checkVolumeUse(caller, restore.getSelection().getSourceVolume());
        }
    }
}
