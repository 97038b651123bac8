/// Moves the cold values of a running node to an object store and back (ADR 0186).
@NullMarked
package io.trivet.storage.tier;

import org.jspecify.annotations.NullMarked;
