/** Cron schedules with time zones. This package depends only on the plug-in API and cron-utils. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control.schedule;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
