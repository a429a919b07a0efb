/** Detects nodes that are down, using heartbeats, Raft contact and TCP probes. */
package org.skep.dispatcher.liveness;
