/** Records series for 24 hours, and copies them between the managers. */
package org.skep.history;
