package org.skep.shell.commands.service;

import java.util.Optional;
import org.skep.api.command.Session;
import org.skep.command.support.field.ServiceDraft;
import org.skep.control.Control;

/**
 * Gives the code that applies service flags access to the client's files and environment, and to the swarm's networks.
 */
record SessionFlagContext(Session session, Control control) implements ServiceDraft.Context {

    @Override
    public Optional<String> environment(String name) {
        return session.environment(name);
    }

    @Override
    public byte[] read(String file, int limit) {
        return session.read(file, limit);
    }

    @Override
    public String networkId(String reference) {
        return control.networks().get(reference).getId();
    }
}
