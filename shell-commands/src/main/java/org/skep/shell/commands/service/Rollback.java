package org.skep.shell.commands.service;

import java.util.OptionalLong;
import org.skep.api.command.Session;
import org.skep.control.Control;
import org.skep.protocol.Service;

/** Gives a service a specification again that it has had. */
record Rollback(Control control, Session session) {

    /** @param revision its number; empty for the specification before the last update */
    Service of(String reference, OptionalLong revision) {
        Service present = control.services().get(reference);
        return control.services()
                .rollback(present.getId(), present.getMeta().getVersion().getIndex(), revision, Asking.by(session));
    }
}
