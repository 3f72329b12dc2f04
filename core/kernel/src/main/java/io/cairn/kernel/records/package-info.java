// SPDX-License-Identifier: Apache-2.0
/**
 * Encoded records by revision: the recent log, the cache, and the format of records in the engine.
 *
 * <pre>{@code
 * // apply lane                                       // any thread
 * log.appendPut(key, create, main, sub, ...);         Bytes kv = log.published().find(main, sub);
 * log.appendTombstone(key, main, sub + 1);            if (kv == null) kv = cache.find(...);
 * RecentView view = log.publish();                    if (kv == null) ... engine, cache.read(...)
 *
 * // flush lane, with the position of a whole entry   // watchers
 * RecentCursor c = view.fromPosition(flushed);        RecentCursor c = view.from(revision);
 * while (c.next() && c.end() <= upTo) {               if (c == null) ... read the engine
 *   key = RevisionKey.encode(c.main(), c.sub(),       while (c.next()) {
 *       c.isTombstone());                               if (range.contains(c.key())) {
 *   value = format.seal(key, c.stored());                 runs.add(c.event());
 * }                                                     }
 * log.flushed(upTo);                                  }
 * }</pre>
 *
 * <p>This package must never know the index, watchers, or the kind of engine.
 *
 * <p>Start reading at {@link io.cairn.kernel.records.RecentLog}.
 */
@NullMarked
package io.cairn.kernel.records;

import org.jspecify.annotations.NullMarked;
