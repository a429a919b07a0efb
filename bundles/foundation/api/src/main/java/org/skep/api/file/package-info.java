/** File utilities for drivers and Skep's own bundles: crash-safe writes, text input, tar and error messages. */
@Version("0.7.0")
@Export
package org.skep.api.file;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
