/** Conditions and notification channels that plug-ins add to the alerts plug-in. */
@Version("0.3.0")
@Export
package org.skep.api.alert;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
