/** Finds, measures, copies and deletes the data of this node's volumes. */
package org.skep.agent.volume;
