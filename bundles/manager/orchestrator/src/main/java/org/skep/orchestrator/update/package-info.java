/** Performs rolling updates and rollbacks of services. */
package org.skep.orchestrator.update;
