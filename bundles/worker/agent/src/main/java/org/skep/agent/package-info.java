/** The node agent, which runs the tasks that a manager assigns to this node. */
package org.skep.agent;
