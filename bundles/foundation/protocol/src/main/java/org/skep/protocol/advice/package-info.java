/** The advice that several bundles give to users. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.protocol.advice;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
