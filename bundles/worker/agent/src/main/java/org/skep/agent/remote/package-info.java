/** The gRPC client for sessions with remote managers. */
package org.skep.agent.remote;
