/** Scheduled jobs. This plug-in uses only the public API. */
package org.skep.jobs;
