/** The client for backup targets, backups and restores. */
package org.skep.volumes;
