/** Orchestrates global services. */
package org.skep.orchestrator.global;
