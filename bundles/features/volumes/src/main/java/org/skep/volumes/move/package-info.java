/** Moves volumes between nodes, on the leader. */
package org.skep.volumes.move;
