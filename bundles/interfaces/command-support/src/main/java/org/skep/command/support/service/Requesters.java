package org.skep.command.support.service;

import org.skep.api.command.Session;
import org.skep.protocol.revision.Requester;

/** Builds the requester (user and origin) that is recorded with a change. */
public final class Requesters {

    private Requesters() {}

    public static Requester of(Session session) {
        return Requester.newBuilder()
                .setUser(session.user())
                .setOrigin(session.origin())
                .build();
    }
}
