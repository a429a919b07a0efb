package org.skep.shell.commands.service;

import java.io.PrintStream;
import java.util.List;
import java.util.OptionalLong;
import org.skep.api.command.Session;
import org.skep.command.support.Confirmation;
import org.skep.command.support.field.SpecChanges;
import org.skep.command.support.service.Requesters;
import org.skep.control.Control;
import org.skep.control.Services;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.control.RollbackServiceRequest;

/** Rolls a service back to an earlier spec. */
record RollbackOperation(Control control, Session session, boolean dryRun) {

    /** A user who rolls back after the rotation of a secret may mean the update before the rotation. */
    void confirmEarlierSecrets(String reference) throws InterruptedException {
        if (session.atPrompt() && !dryRun) {
            Service current = control.services().get(reference);
            List<String> secrets = Services.earlierSecrets(current.getSpec(), current.getPreviousSpec());
            if (!secrets.isEmpty()) {
                new Confirmation(session)
                        .requireAtPrompt(
                                "The rollback replaces the current content of secret " + String.join(", ", secrets));
            }
        }
    }

    /** @param revision the revision number; empty for the spec before the last update */
    Service run(String reference, OptionalLong revision) {
        Service current = control.services().get(reference);
        if (revision.equals(OptionalLong.of(current.getRevision()))) {
            session.err().println("Service " + Names.of(current) + " is already at that revision.");
            return current;
        }
        RollbackServiceRequest request = Services.rollbackRequest(
                        current.getId(), current.getMeta().getVersion().getIndex(), revision, Requesters.of(session))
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
