/** Delivers secrets and configs to tasks as files in memory. */
package org.skep.agent.secret;
