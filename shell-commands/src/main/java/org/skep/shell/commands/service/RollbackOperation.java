package org.skep.shell.commands.service;

import java.io.PrintStream;
import java.util.List;
import java.util.OptionalLong;
import org.skep.api.command.Session;
import org.skep.control.Control;
import org.skep.control.Services;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.control.RollbackServiceRequest;
import org.skep.shell.commands.field.SpecChanges;

/** Rolls a service back to an earlier spec. */
record RollbackOperation(Control control, Session session, boolean force, boolean dryRun) {

    /** @param revision the revision number; empty for the spec before the last update */
    Service run(String reference, OptionalLong revision) {
        Service current = control.services().get(reference);
        RollbackServiceRequest request = Services.rollbackRequest(
                        current.getId(), current.getMeta().getVersion().getIndex(), revision, Requesters.of(session))
                .setForce(force)
                .build();
        Service restored = control.services().rollback(request, dryRun);
        PrintStream report = dryRun ? session.out() : session.err();
        List<String> fields = SpecChanges.between(current.getSpec(), restored.getSpec());
        report.println(fields.isEmpty() ? "No change" : "~ service " + Names.of(current));
        fields.forEach(field -> report.println("    " + field));
        Services.earlierSecrets(current.getSpec(), restored.getSpec())
                .forEach(
                        name -> report.println("WARNING! The service returns to an earlier version of secret " + name));
        report.flush();
        return restored;
    }
}
