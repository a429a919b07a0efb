/** Orchestrates replicated services. */
package org.skep.orchestrator.replicated;
