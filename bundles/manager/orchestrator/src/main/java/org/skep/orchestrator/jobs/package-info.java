/** Orchestrates replicated and global jobs. */
package org.skep.orchestrator.jobs;
