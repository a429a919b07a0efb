/** The commands for backups of the whole swarm, restore tests and restores. */
package org.skep.backups.command;
