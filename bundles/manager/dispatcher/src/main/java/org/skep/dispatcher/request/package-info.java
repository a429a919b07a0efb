/** Forwards requests, such as exec and stats, from the leader to nodes. */
package org.skep.dispatcher.request;
