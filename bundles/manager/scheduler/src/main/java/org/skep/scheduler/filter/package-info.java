/** Determines which nodes can run a task, and explains why the others cannot. */
package org.skep.scheduler.filter;
