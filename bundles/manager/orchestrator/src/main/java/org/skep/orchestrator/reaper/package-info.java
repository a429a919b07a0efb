/** Deletes old tasks. */
package org.skep.orchestrator.reaper;
