/** Creates, validates, checks and removes networks. */
package org.skep.control.server.network;
