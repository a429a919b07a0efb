/** The API for volume drivers, which provide volumes to tasks. */
@Version("0.6.0")
@Export
package org.skep.api.volume;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
