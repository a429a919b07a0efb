/** Ends the split of a swarm whose old managers return after {@code swarm init --force-new-cluster}. */
package org.skep.node.split;
