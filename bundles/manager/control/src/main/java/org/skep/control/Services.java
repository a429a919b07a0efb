package org.skep.control;

import java.util.List;
import java.util.OptionalLong;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;

/**
 * Manages services. References are a full ID, an exact name, or a unique prefix of an ID. Each specification of a
 * service is recorded as a numbered revision, with the user who requested it.
 */
public interface Services {

    List<Service> list();

    Service get(String reference);

    /** Validates the specification, resolves the network names, and stores the specification. */
    Service create(ServiceSpec spec, Requester by);

    /**
     * Replaces the specification and keeps the old one for a rollback. An update without changes resumes a paused
     * update. Every update runs a job again.
     *
     * @param version the service version that {@code spec} was derived from
     */
    Service update(String id, long version, ServiceSpec spec, Requester by);

    /**
     * Rolls a service back to an earlier specification.
     *
     * @param revision the revision number; empty for the specification before the last update
     * @throws org.skep.api.SkepException {@code NO_PREVIOUS_SPEC} or {@code NO_SUCH_REVISION}
     */
    Service rollback(String id, long version, OptionalLong revision, Requester by);

    /** Returns the retained revisions of a service, newest first. */
    List<Revision> history(String reference);

    void remove(String reference);

    /** Explains the placement and state of each task of a service. */
    List<Explanation> explain(String reference);

    /**
     * The explanation of one task's placement and state.
     *
     * @param task the task ID; empty for a line of a plug-in
     * @param subject the task name, or the symbolic name of the plug-in
     * @param reasons one line each, the most important first
     */
    record Explanation(String task, String subject, List<String> reasons) {
        public Explanation {
            reasons = List.copyOf(reasons);
        }
    }
}
