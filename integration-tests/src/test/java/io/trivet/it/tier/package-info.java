/// Tiering with real processes and object stores.
package io.trivet.it.tier;
