/** The gRPC service of the Control API, and the operations that a manager serves without the leader. */
package org.skep.control.server.endpoint;
