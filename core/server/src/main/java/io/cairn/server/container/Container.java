// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.container;

import io.cairn.environment.FileDisk;
import io.cairn.environment.FileFailure;
import io.cairn.member.StartRefusal;
import io.cairn.operations.BackendSource;
import io.cairn.server.config.Configuration;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.plugin.Option;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Gives a process in Cairn's image the defaults of the image that it replaces, and checks its
 * volumes. The methods throw {@link StartRefusal} if the process must not continue.
 */
public final class Container {
  /** The image's scripts set this variable: to {@code serve} for the default command. */
  static final String COMMAND = "CAIRN_IMAGE_COMMAND";

  static final String BITNAMI_DATA = "/bitnami/etcd/data";

  private final Mounts mounts;
  private final Path working;
  private final Map<String, String> environment;

  Container(Mounts mounts, Path working, Map<String, String> environment) {
    this.mounts = mounts;
    this.working = working;
    this.environment = environment;
  }

  /** Returns nothing unless a script of the image has started this process. */
  public static Optional<Container> find(Map<String, String> environment) {
    if (!environment.containsKey(COMMAND)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Container(Mounts.read(Path.of("/")), Path.of("").toRealPath(), environment));
    } catch (IOException e) {
      throw new StartRefusal("cannot list the container's volumes: " + FileFailure.describe(e), e);
    }
  }

  /** Adds the defaults for the data directory and the clients' address. */
  public Configuration withDefaults(
      Configuration given, Function<Configuration, BackendSource> backends) {
    if (given.isFromFile()) {
      return given;
    }
    for (Mounts.Mount mount : mounts.all()) {
      if (mount.point().startsWith(mounts.path("/opt/bitnami/etcd/conf"))) {
        throw new StartRefusal(
            "'%s' is not read; set ETCD_CONFIG_FILE to the configuration file"
                .formatted(mount.point()));
      }
    }
    boolean hasBitnamiVolume =
        Stream.of("/bitnami", "/bitnami/etcd", BITNAMI_DATA).anyMatch(mounts::has);
    Configuration values = given;
    if ((hasBitnamiVolume || mounts.has("/default.etcd"))
        && VolumeCheck.subdirectories(working)
            .noneMatch(each -> each.toString().endsWith(".etcd"))) {
      values =
          values.withDefault(
              "data-dir",
              mounts.path(hasBitnamiVolume ? BITNAMI_DATA : "/default.etcd").toString());
    }
    boolean hasPassword = isSet("ETCD_ROOT_PASSWORD") || isSet("ETCD_ROOT_PASSWORD_FILE");
    if (values.isGiven(ClientAddress.LISTEN) && !isSet("ETCD_LISTEN_CLIENT_URLS")) {
      return values; // With the flag, etcd's rules apply.
    }
    if ("serve".equals(environment.get(COMMAND))) {
      return ClientAddress.everywhere(values);
    }
    return hasBitnamiVolume || hasPassword || isSet("ALLOW_NONE_AUTHENTICATION")
        ? address(values).asInBitnamisImage(hasPassword, backends.apply(values))
        : values;
  }

  /** Checks the directories of a server, before it creates them. */
  public void checkVolumes(Configuration values, EventLog log) {
    if (isInImagesDirectory() && !values.text("backend").equals("memory")) {
      new VolumeCheck(mounts, working, log).checkServer(values, option -> setting(values, option));
    }
  }

  /** Checks a directory into which a tool is about to restore. */
  public void checkRestore(String option, Path directory, EventLog log) {
    if (isInImagesDirectory()) {
      new VolumeCheck(mounts, working, log).checkRestore(option, directory);
    }
  }

  /** Records where the member listens. Its data directory must be open. */
  public void recordAddress(Configuration values, EventLog log) {
    address(values).record(log);
  }

  private ClientAddress address(Configuration values) {
    return new ClientAddress(values, new FileDisk(working.resolve(values.dataDirectory())));
  }

  /** A user who has chosen another working directory knows where relative paths lead. */
  private boolean isInImagesDirectory() {
    return working.equals(mounts.path("/var/lib/cairn"));
  }

  /**
   * A variable is advised where possible, because a first flag would replace the image's command.
   */
  private String setting(Configuration values, String option) {
    if (values.isFromFile()) {
      return option + " in the configuration file to ";
    }
    String variable = Option.text(option, "").variable();
    return (values.isGiven(option) && !isSet(variable) ? "--" + option : variable) + "=";
  }

  private boolean isSet(String variable) {
    return !environment.getOrDefault(variable, "").isEmpty();
  }
}
