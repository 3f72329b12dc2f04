// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

/** The version of etcd's API that a store implements. */
public final class ApiVersion {
  /** The version that a server reports. */
  public static final String SERVER = "3.7.1";

  /** The cluster version when all members report the version {@link #SERVER}. */
  public static final String CLUSTER = "3.7.0";

  /** The version of the storage format that a server reports. */
  public static final String STORAGE = "3.7.0";

  private ApiVersion() {}
}
