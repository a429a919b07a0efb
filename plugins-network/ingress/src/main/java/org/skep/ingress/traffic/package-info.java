/** Counts and stores the requests of each node's proxy, and collects them on a manager. */
package org.skep.ingress.traffic;
