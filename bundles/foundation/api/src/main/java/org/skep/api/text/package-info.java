/** Utilities for user-supplied text: bounded regular expressions and secret masking. */
@Version("0.7.0")
@Export
package org.skep.api.text;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
