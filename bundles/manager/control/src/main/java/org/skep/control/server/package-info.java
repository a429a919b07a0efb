/** The server side of the Control API: gRPC bindings, access to the store, and helpers for all object kinds. */
package org.skep.control.server;
