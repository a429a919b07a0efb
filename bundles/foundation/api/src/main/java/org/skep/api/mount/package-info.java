/** Support for volume drivers that mount a file system on the host while tasks use it. */
@Version("0.2.0")
@Export
package org.skep.api.mount;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
