/** Swarm-wide operations: settings, backups, plug-ins, upgrades and registry credentials. */
package org.skep.control.server.cluster;
