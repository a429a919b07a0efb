/** Maintains the session with a manager, and reports the node description and task statuses. */
package org.skep.agent.session;
