// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import java.util.Arrays;

/**
 * The HPACK static table: predefined header fields that have the same index on every connection
 * (RFC 7541, appendix A).
 */
final class StaticTable {
  private static final String NAMES_AND_VALUES =
      """
      :authority|:method=GET|:method=POST|:path=/|:path=/index.html|:scheme=http|:scheme=https
      :status=200|:status=204|:status=206|:status=304|:status=400|:status=404|:status=500
      accept-charset|accept-encoding=gzip, deflate|accept-language|accept-ranges|accept
      access-control-allow-origin|age|allow|authorization|cache-control|content-disposition
      content-encoding|content-language|content-length|content-location|content-range|content-type
      cookie|date|etag|expect|expires|from|host|if-match|if-modified-since|if-none-match|if-range
      if-unmodified-since|last-modified|link|location|max-forwards|proxy-authenticate
      proxy-authorization|range|referer|refresh|retry-after|server|set-cookie
      strict-transport-security|transfer-encoding|user-agent|vary|via|www-authenticate
      """;

  private static final HeaderField[] FIELDS =
      Arrays.stream(NAMES_AND_VALUES.split("[|\n]"))
          .map(entry -> entry.split("=", 2))
          .map(parts -> new HeaderField(parts[0], parts.length > 1 ? parts[1] : ""))
          .toArray(HeaderField[]::new);

  /** The highest index; the lowest is 1. */
  static final int LAST = FIELDS.length;

  private StaticTable() {}

  static HeaderField get(int index) {
    return FIELDS[index - 1];
  }

  /** Returns the index of {@code field}, or 0 if the field is not in the table. */
  static int indexOf(HeaderField field) {
    return Arrays.asList(FIELDS).indexOf(field) + 1;
  }
}
