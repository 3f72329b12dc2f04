// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.ListenAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Plugin options supplied by a test. */
record GivenSettings(Map<String, String> given) implements Settings {
  /** Opens a store. Tests never let the SDK look for an instance metadata service. */
  ObjectStore open(String url, Object... services) {
    System.setProperty("aws.disableEc2Metadata", "true");
    return new S3ArchivePlugin().open(URI.create(url), PluginContext.of(this, services));
  }

  @Override
  public String text(String name) {
    return given.getOrDefault(name, name.equals(S3ArchivePlugin.ADDRESSING) ? "auto" : "");
  }

  @Override
  public boolean isDeclared(String name) {
    return true;
  }

  @Override
  public boolean isGiven(String name) {
    return given.containsKey(name);
  }

  @Override
  public boolean isFromFile() {
    return false;
  }

  @Override
  public long parseNanos(String duration) {
    throw new AssertionError("the plugin has no durations");
  }

  @Override
  public List<ListenAddress> addresses(String name) {
    throw new AssertionError("the plugin does not listen");
  }

  @Override
  public Path dataDirectory() {
    throw new AssertionError("the plugin has no files");
  }

  @Override
  public void warn(String message, String field, String value) {
    throw new AssertionError(message);
  }
}
