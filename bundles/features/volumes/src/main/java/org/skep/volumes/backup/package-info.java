/** Stores backup targets, and schedules and runs backups and restores, on the leader. */
package org.skep.volumes.backup;
