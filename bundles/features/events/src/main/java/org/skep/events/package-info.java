/** Records changes to the swarm's objects as events. */
package org.skep.events;
