/** Initializes, joins and leaves a swarm, and resolves the node's addresses. */
package org.skep.node.join;
