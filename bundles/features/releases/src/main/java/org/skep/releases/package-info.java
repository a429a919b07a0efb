/** The promotion of canaries. This plug-in uses only the public API. */
package org.skep.releases;
