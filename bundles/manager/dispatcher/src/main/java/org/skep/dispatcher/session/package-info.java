/** Registers nodes and manages their sessions and message streams. */
package org.skep.dispatcher.session;
