/** Relays task logs from nodes to subscribers. */
package org.skep.dispatcher.logbroker;
