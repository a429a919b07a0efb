package org.skep.access.audit;

/** Records audit events. Never throws, because a full disk must not lock the operator out. */
public interface Audit {

    void record(AuditEvent event);
}
