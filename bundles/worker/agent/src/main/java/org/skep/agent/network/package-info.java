/** Caches the swarm's network topology, and describes this host's networking to managers. */
package org.skep.agent.network;
