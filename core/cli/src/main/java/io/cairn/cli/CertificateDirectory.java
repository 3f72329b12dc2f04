// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import static io.cairn.cli.command.SharedOptions.text;
import static io.cairn.tls.CertificateAuthority.hostsOf;

import io.cairn.cli.command.Terminal;
import io.cairn.operations.ToolException;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.CertificateAuthority.Purpose;
import io.cairn.tls.KeyMaterial;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The directory of {@link CertCommand}: a CA, and the certificates that it has issued.
 *
 * <p>An intermediate CA signs the members' certificates and nothing else. A peer port that trusts
 * only that CA refuses all clients, and whoever trusts the root accepts the members too.
 *
 * @param days the validity of new certificates
 * @param onlyDue whether certificates with enough time left are kept
 */
record CertificateDirectory(Path directory, int days, boolean onlyDue, Terminal terminal) {
  static final String CA = "ca";
  static final String MEMBERS_CA = "members-ca";

  private static final String REVOKED = "revoked.crl";

  /** A renewal leaves the former certificate valid, so a revocation needs its serial number. */
  private static final String REPLACED = "replaced.txt";

  private static final int CA_DAYS = 3650;

  boolean hasCa() {
    return pair(CA).exists();
  }

  /** Issues a certificate for each name. A member has hosts, and a client has none. */
  void issue(Map<String, List<String>> hostsByName) throws IOException, ToolException {
    for (var each : hostsByName.entrySet()) {
      requireSameIdentity(each.getKey(), each.getValue());
    }
    Files.createDirectories(directory);
    boolean isNew = !hasCa();
    if (isNew) {
      pair(CA).write(CertificateAuthority.create("cairn-ca", CA_DAYS).material(), terminal);
    }
    CertificateAuthority ca = pair(CA).readCa();
    checkValidity(ca);
    var members =
        hostsByName.entrySet().stream().filter(each -> !each.getValue().isEmpty()).toList();
    // The members' CA of a root that has been replaced is useless.
    if (pair(MEMBERS_CA).exists()
        ? isNew
        : members.stream().anyMatch(each -> isWanted(ca, each.getKey(), each.getValue()))) {
      createMembersCa(ca);
    }
    CertificateAuthority ofMembers =
        !members.isEmpty() && pair(MEMBERS_CA).exists() ? readMembersCa(ca) : ca;
    for (var each : hostsByName.entrySet()) {
      issue(each.getValue().isEmpty() ? ca : ofMembers, each.getKey(), each.getValue());
    }
  }

  /** Returns the hosts of each certificate that this command could have issued. */
  Map<String, List<String>> list() throws IOException {
    List<CertificateAuthority> cas = new ArrayList<>(List.of(pair(CA).readCa()));
    if (pair(MEMBERS_CA).exists()) {
      cas.add(pair(MEMBERS_CA).readCa());
    }
    List<String> names;
    try (Stream<Path> files = Files.list(directory)) {
      names =
          files
              .map(file -> file.getFileName().toString())
              .filter(file -> file.endsWith(".crt"))
              .map(file -> file.substring(0, file.lastIndexOf('.')))
              .filter(name -> !name.equals(CA) && !name.equals(MEMBERS_CA))
              .sorted()
              .toList();
    }
    Map<String, List<String>> held = new LinkedHashMap<>();
    for (String name : names) {
      X509Certificate present = pair(name).findCertificate().orElse(null);
      if (present != null
          && isNamed(present, name)
          && cas.stream().anyMatch(ca -> ca.hasSigned(present))) {
        held.put(name, hostsOf(present));
      } else {
        warn(
            "'%s' is not renewed, because it is damaged, or has another CA or name"
                .formatted(pair(name).certificate()));
      }
    }
    return held;
  }

  /** Revokes all certificates of {@code names}, and removes their files so that none is renewed. */
  void revoke(List<String> names) throws IOException {
    Path replaced = directory.resolve(REPLACED);
    List<String> former = Files.exists(replaced) ? Files.readAllLines(replaced) : List.of();
    List<BigInteger> serials = new ArrayList<>();
    for (String name : names) {
      serials.add(CertificateAuthority.readCertificate(pair(name).certificate()).getSerialNumber());
      former.stream()
          .map(String::strip)
          .filter(line -> line.matches(Pattern.quote(name) + " \\p{XDigit}+"))
          .forEach(line -> serials.add(new BigInteger(line.substring(name.length() + 1), 16)));
    }
    pair(CA).readCa().revoke(serials, directory.resolve(REVOKED));
    terminal
        .out()
        .println(
            "wrote "
                + directory.resolve(REVOKED)
                + "; give it to each member as --client-crl-file and --peer-crl-file");
    for (String name : names) {
      Files.deleteIfExists(pair(name).certificate());
      Files.deleteIfExists(pair(name).key());
      terminal.out().println("removed " + pair(name).certificate() + " and its key");
    }
  }

  private void requireSameIdentity(String name, List<String> hosts)
      throws IOException, ToolException {
    X509Certificate present = pair(name).findCertificate().orElse(null);
    if (present != null
        && (!isNamed(present, name) || hostsOf(present).isEmpty() != hosts.isEmpty())) {
      throw new ToolException(
          "'%s' belongs to the %s '%s'; choose another name, or remove this file and its key"
              .formatted(
                  pair(name).certificate(),
                  hostsOf(present).isEmpty() ? "client" : "member",
                  present.getSubjectX500Principal().getName()));
    }
  }

  private void checkValidity(CertificateAuthority ca) throws ToolException {
    Instant end = ca.material().validUntil();
    String remedy =
        "make a new CA in another directory, and replace the CAs as the manual's page on TLS"
            + " describes";
    if (end.isBefore(Instant.now())) {
      throw new ToolException("ca.crt expired at %s; %s".formatted(end, remedy));
    }
    if (end.isBefore(Instant.now().plus(Duration.ofDays(days - 1L)))) {
      warn(
          "ca.crt expires at %s, and all certificates with it; before then, %s"
              .formatted(end, remedy));
    }
  }

  private void createMembersCa(CertificateAuthority ca) throws IOException {
    if (ca.permitsIntermediates()) {
      pair(MEMBERS_CA)
          .write(ca.createIntermediate("cairn-" + MEMBERS_CA, CA_DAYS).material(), terminal);
    } else {
      warn(
          "ca.crt may not sign another CA, so it signs the members itself. For --auto-rejoin with"
              + " authentication, name all members in --peer-cert-allowed-cn");
    }
  }

  private CertificateAuthority readMembersCa(CertificateAuthority ca)
      throws IOException, ToolException {
    Pair files = pair(MEMBERS_CA);
    CertificateAuthority membersCa = files.readCa();
    if (!ca.hasSigned(membersCa.material().certificate())) {
      throw new ToolException(
          "'%s' belongs to another CA than ca.crt; restore that CA, or remove this file and its key"
              .formatted(files.certificate()));
    }
    if (ca.isDue(files.certificate(), files.key(), List.of())) {
      membersCa = ca.renew(membersCa, CA_DAYS);
      files.write(membersCa.material(), terminal);
    }
    return membersCa;
  }

  private void issue(CertificateAuthority issuer, String name, List<String> hosts)
      throws IOException {
    if (!isWanted(issuer, name, hosts)) {
      return;
    }
    Optional<X509Certificate> former = pair(name).findCertificate();
    if (former.isPresent()) {
      Files.writeString(
          directory.resolve(REPLACED),
          "%s %x\n".formatted(name, former.get().getSerialNumber()),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND,
          StandardOpenOption.SYNC);
    }
    pair(name)
        .write(
            issuer.issue(name, hosts, hosts.isEmpty() ? Purpose.CLIENT : Purpose.MEMBER, days),
            terminal);
  }

  private boolean isWanted(CertificateAuthority issuer, String name, List<String> hosts) {
    return !onlyDue || issuer.isDue(pair(name).certificate(), pair(name).key(), hosts);
  }

  private static boolean isNamed(X509Certificate certificate, String name) {
    return certificate.getSubjectX500Principal().getName().equals("CN=" + name);
  }

  private void warn(String text) {
    terminal.err().println("Warning: " + text + ".");
  }

  private Pair pair(String name) {
    return new Pair(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
  }

  /** A certificate's file and its key's. */
  private record Pair(Path certificate, Path key) {
    boolean exists() {
      return Files.exists(certificate) || Files.exists(key);
    }

    /** A missing or damaged file has no identity that a new one could overwrite. */
    Optional<X509Certificate> findCertificate() throws IOException {
      if (!Files.isRegularFile(certificate)) {
        return Optional.empty();
      }

      try {
        return Optional.of(CertificateAuthority.readCertificate(certificate));
      } catch (IOException e) {
        if (!Files.isReadable(certificate)) {
          throw e;
        }
        return Optional.empty();
      }
    }

    CertificateAuthority readCa() throws IOException {
      return CertificateAuthority.read(certificate, key);
    }

    void write(KeyMaterial material, Terminal terminal) throws IOException {
      material.write(certificate, key);
      terminal.out().println("wrote " + certificate + " and its key");
    }
  }
}
