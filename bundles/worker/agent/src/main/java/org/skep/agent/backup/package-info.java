/** Runs restic on this node, for backups and restores of volumes. */
package org.skep.agent.backup;
