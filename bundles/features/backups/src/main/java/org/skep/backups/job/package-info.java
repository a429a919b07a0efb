/** Runs backups and restore tests on the leader. */
package org.skep.backups.job;
