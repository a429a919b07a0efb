/** Archives the logs of removed tasks on this node. */
package org.skep.agent.log;
