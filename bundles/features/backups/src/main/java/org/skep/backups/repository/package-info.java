/** Reads and writes the backups in a target. */
package org.skep.backups.repository;
