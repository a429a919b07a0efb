/** Cron schedules, with the same rules as the schedules of volume backups. */
@Version("0.1.0")
@Export
package org.skep.api.schedule;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
