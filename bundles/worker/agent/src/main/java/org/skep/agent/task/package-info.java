/** Runs each task through its lifecycle, and stores the task's state across daemon restarts. */
package org.skep.agent.task;
