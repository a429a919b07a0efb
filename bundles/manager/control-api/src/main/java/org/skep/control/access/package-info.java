/** The access policy: which role may do what. Every entry point uses it. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control.access;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
