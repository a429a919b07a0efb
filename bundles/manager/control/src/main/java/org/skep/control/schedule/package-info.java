/** Cron schedules with time zones. This package depends only on the plug-in API and cron-utils. */
package org.skep.control.schedule;
