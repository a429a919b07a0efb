/** Plans the task moves that rebalance the swarm. */
package org.skep.scheduler.rebalance;
