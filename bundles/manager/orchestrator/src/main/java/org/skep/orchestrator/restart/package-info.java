/** Applies restart policies and restart delays. */
package org.skep.orchestrator.restart;
