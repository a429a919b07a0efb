/** Builds the assignments that are sent to nodes, and stores the statuses that nodes report. */
package org.skep.dispatcher.assignment;
