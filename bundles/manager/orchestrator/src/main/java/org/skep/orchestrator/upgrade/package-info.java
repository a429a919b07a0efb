/** Upgrades Skep on the nodes of the swarm, a few nodes at a time. */
package org.skep.orchestrator.upgrade;
