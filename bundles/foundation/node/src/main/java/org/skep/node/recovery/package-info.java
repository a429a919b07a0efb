/** Recovers a swarm from a loss of quorum or from a backup. */
package org.skep.node.recovery;
