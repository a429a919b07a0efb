/** Helpers for OSGi services that can appear and disappear at any time. */
package org.skep.control.support;
