/** Downloads a new Skep version and switches this node to it during a swarm upgrade. */
package org.skep.agent.upgrade;
