/** The leader's side of volume backups: targets, schedules, and the steps of a backup or restore. */
package org.skep.control.server.volume.backup;
