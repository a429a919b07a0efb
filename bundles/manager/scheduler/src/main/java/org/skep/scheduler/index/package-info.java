/** Maintains the scheduler's incremental view of nodes and their tasks. */
package org.skep.scheduler.index;
