/** The program {@code skep-sandbox}, which runs a swarm of real nodes for one user. */
package org.skep.sandbox;
