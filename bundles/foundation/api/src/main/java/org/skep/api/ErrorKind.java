package org.skep.api;

/** The category of an error. It determines the exit status, the gRPC status and the HTTP status. */
public enum ErrorKind {
    /** The request is invalid. */
    USER,
    /** The request is valid, but the current state of the swarm does not allow it. */
    STATE,
    /** The node lacks a resource, such as disk space, memory or a port. */
    RESOURCE,
    /** An external system failed, such as an engine, a registry or a file server. */
    EXTERNAL,
    /** A bug in Skep. */
    INTERNAL
}
