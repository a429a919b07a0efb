/** Alerts and notifiers. This plug-in uses only the public API. */
package org.skep.alerts;
