/** Tracks the nodes, services and tasks on each overlay network, and computes the updates for each node. */
package org.skep.dispatcher.topology;
