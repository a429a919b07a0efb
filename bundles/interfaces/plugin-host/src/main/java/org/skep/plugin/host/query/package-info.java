/** The queries that plug-ins send from a manager to nodes. */
package org.skep.plugin.host.query;
