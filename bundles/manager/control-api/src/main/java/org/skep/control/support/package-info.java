/** Errors, name resolution, and helpers for OSGi services that can appear and disappear at any time. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control.support;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
