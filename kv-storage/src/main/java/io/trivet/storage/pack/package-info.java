/// Rows whose values are in an object store: packs, the stubs that point into them, and the store
/// that resolves stubs (ADR 0186).
@NullMarked
package io.trivet.storage.pack;

import org.jspecify.annotations.NullMarked;
