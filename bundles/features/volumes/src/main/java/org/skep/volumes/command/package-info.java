/** The commands for moves, backups and backup targets. */
package org.skep.volumes.command;
