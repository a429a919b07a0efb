/** Keeps the plug-ins on this node in sync with the swarm's list. */
package org.skep.agent.plugin;
