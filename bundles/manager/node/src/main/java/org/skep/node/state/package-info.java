/** Stores the node's swarm membership in the state directory. */
package org.skep.node.state;
