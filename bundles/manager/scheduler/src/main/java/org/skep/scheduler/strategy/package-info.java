/** Ranks nodes and selects the best node for each task. */
package org.skep.scheduler.strategy;
