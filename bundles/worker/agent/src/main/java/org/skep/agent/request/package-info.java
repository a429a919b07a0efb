/** Handles requests from managers: exec, logs, statistics, process lists, network checks, volume deletion and user updates. */
package org.skep.agent.request;
