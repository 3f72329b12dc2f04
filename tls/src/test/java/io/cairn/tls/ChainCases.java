// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.bouncycastle.asn1.x509.KeyPurposeId.anyExtendedKeyUsage;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_clientAuth;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_codeSigning;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_serverAuth;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBMPString;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.DERUniversalString;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.RSAPublicKey;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Generates the chains on which Cairn and etcd must agree, each a variation of a valid chain. */
final class ChainCases {
  private static final ASN1ObjectIdentifier UNKNOWN = new ASN1ObjectIdentifier("2.999.1");
  private static final X500Name EMPTY = new X500Name(new RDN[0]);

  private static final Map<String, ASN1ObjectIdentifier> POLICIES =
      Map.of(
          "A", new ASN1ObjectIdentifier("2.999.2"),
          "B", new ASN1ObjectIdentifier("2.999.3"),
          "any", new ASN1ObjectIdentifier("2.5.29.32.0"));

  private final SequencedMap<String, TestChain> cases = new LinkedHashMap<>();

  private ChainCases() {}

  /**
   * Returns all chains, keyed by description. Each chain's trusted certificates have unique names.
   */
  static SequencedMap<String, TestChain> generate() {
    ChainCases all = new ChainCases();
    all.dates();
    all.usages();
    all.basicConstraints();
    all.extensions();
    all.encodings();
    all.keys();
    all.signatures();
    all.nameConstraints();
    all.policies();
    all.paths();
    all.alternativePaths();
    return all.cases;
  }

  private void add(String name, Consumer<TestChain> change) {
    TestChain chain = new TestChain();
    change.accept(chain);
    if (cases.put(name, chain) != null) {
      throw new IllegalArgumentException("two cases are named " + name);
    }
  }

  private void everywhere(String name, Consumer<Draft> change) {
    add("leaf: " + name, chain -> change.accept(chain.leaf));
    inCas(name, change);
    add("trusted leaf: " + name, chain -> change.accept(chain.trustLeaf()));
  }

  private void inCas(String name, Consumer<Draft> change) {
    add("intermediate: " + name, chain -> change.accept(chain.intermediate));
    add("root: " + name, chain -> change.accept(chain.root));
  }

  /**
   * Applies a change only to certificates sent in the handshake. etcd would not start with such a
   * certificate in its CA file.
   */
  private void inHandshake(String name, Consumer<Draft> change) {
    add("leaf: " + name, chain -> change.accept(chain.leaf));
    add("intermediate: " + name, chain -> change.accept(chain.intermediate));
    inSurplus(name, change);
  }

  private void inSurplus(String name, Consumer<Draft> change) {
    add(
        "surplus certificate: " + name,
        chain -> {
          chain.sent.add(Draft.ca("surplus", TestKey.OTHER));
          change.accept(chain.sent.getLast());
        });
  }

  private void dates() {
    everywhere("valid", _ -> {});
    everywhere("expired", it -> it.validDays(-2, -1));
    everywhere("not yet valid", it -> it.validDays(1, 2));
    everywhere("ends before it begins", it -> it.validDays(1, -1));
    everywhere("valid for 200 years", it -> it.validDays(-10_000, 63_000));
    inSurplus("expired", it -> it.validDays(-2, -1));
  }

  private void usages() {
    everywhere("no key usage", it -> it.without(Extension.keyUsage));
    everywhere("empty key usage", it -> it.keyUsage(0));
    everywhere("key usage digitalSignature", it -> it.keyUsage(KeyUsage.digitalSignature));
    everywhere("key usage keyCertSign", it -> it.keyUsage(KeyUsage.keyCertSign));
    everywhere("key usage decipherOnly", it -> it.keyUsage(KeyUsage.decipherOnly));
    everywhere(
        "RSA, key usage keyEncipherment and dataEncipherment",
        it -> {
          it.keyUsage(KeyUsage.keyEncipherment | KeyUsage.dataEncipherment).key = TestKey.RSA_2048;
        });
    everywhere("no extended key usage", it -> it.without(Extension.extendedKeyUsage));
    everywhere("empty extended key usage", Draft::purposes);
    everywhere("clientAuth", it -> it.purposes(id_kp_clientAuth));
    everywhere("serverAuth", it -> it.purposes(id_kp_serverAuth));
    everywhere("codeSigning", it -> it.purposes(id_kp_codeSigning));
    everywhere(
        "codeSigning and any usage", it -> it.purposes(id_kp_codeSigning, anyExtendedKeyUsage));
    everywhere(
        "critical clientAuth",
        it -> it.with(Extension.extendedKeyUsage, true, new ExtendedKeyUsage(id_kp_clientAuth)));
    everywhere(
        "unknown extended key usage",
        it -> it.with(Extension.extendedKeyUsage, false, new DERSequence(UNKNOWN)));
    add(
        "any usage below a CA for clientAuth",
        chain -> {
          chain.leaf.purposes(anyExtendedKeyUsage);
          chain.intermediate.purposes(id_kp_clientAuth);
        });
  }

  private void basicConstraints() {
    everywhere("no basic constraints", it -> it.without(Extension.basicConstraints));
    everywhere(
        "CA:FALSE", it -> it.with(Extension.basicConstraints, true, new BasicConstraints(false)));
    everywhere(
        "CA:TRUE, not critical",
        it -> it.with(Extension.basicConstraints, false, new BasicConstraints(true)));
    everywhere("version 1", it -> it.version = 1);
    everywhere("path length 0", it -> it.pathLength(0));
    everywhere("path length 1", it -> it.pathLength(1));
    for (int length : List.of(0, 1, 2)) {
      String name = "two intermediates, path length " + length;
      add(name + " in the root", chain -> chain.deepen().issuer.issuer.pathLength(length));
      add(name + " in the upper one", chain -> chain.deepen().issuer.pathLength(length));
    }
    add(
        "a self-issued intermediate counts for the path length",
        chain -> {
          chain.intermediate.subject = chain.root.pathLength(0).subject;
        });
  }

  private void extensions() {
    everywhere("unknown extension", it -> it.with(UNKNOWN, false, DERNull.INSTANCE));
    everywhere("unknown critical extension", it -> it.with(UNKNOWN, true, DERNull.INSTANCE));
    inSurplus("unknown critical extension", it -> it.with(UNKNOWN, true, DERNull.INSTANCE));
    everywhere(
        "critical issuer alternative name",
        it ->
            it.with(
                Extension.issuerAlternativeName, true, new DERSequence(Draft.name("DNS:a.test"))));
    everywhere("critical alternative names", it -> criticalNames(it, "DNS:localhost"));
    everywhere("only a critical directory name", it -> criticalNames(it, "dirName:CN=a"));
    everywhere(
        "Netscape type for email",
        it ->
            it.with(new ASN1ObjectIdentifier("2.16.840.1.113730.1.1"), false, new KeyUsage(0x20)));
    inHandshake(
        "critical subject key identifier",
        it -> it.with(Extension.subjectKeyIdentifier, true, new DEROctetString(new byte[] {1})));
    inHandshake(
        "critical authority key identifier",
        it ->
            it.with(
                Extension.authorityKeyIdentifier, true, new AuthorityKeyIdentifier(new byte[1])));
    inHandshake(
        "malformed extended key usage",
        it -> it.with(Extension.extendedKeyUsage, false, DERNull.INSTANCE));
    inHandshake("malformed key usage", it -> it.with(Extension.keyUsage, false, DERNull.INSTANCE));
    add(
        "key identifiers do not match",
        chain -> {
          chain.intermediate.with(
              Extension.subjectKeyIdentifier, false, new DEROctetString(new byte[] {1}));
          chain.leaf.with(
              Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(new byte[] {2}));
        });
  }

  private static Draft criticalNames(Draft draft, String name) {
    return draft.with(Extension.subjectAlternativeName, true, new DERSequence(Draft.name(name)));
  }

  private void encodings() {
    everywhere("serial number 0", it -> it.serial = BigInteger.ZERO);
    everywhere("serial number of 25 bytes", it -> it.serial = it.serial.setBit(198));
    inHandshake("negative serial number", it -> it.serial = it.serial.negate());
    everywhere("BMPString in the subject", it -> rename(it, new DERBMPString("é" + it.serial)));
    inHandshake("underscore in a PrintableString", it -> rename(it, new DERPrintableString("a_b")));
    inHandshake(
        "UniversalString in the subject",
        it -> rename(it, new DERUniversalString(new byte[] {0, 0, 0, 'a'})));
    inHandshake("IP address of 5 bytes", it -> it.names("DNS:localhost", "rawIP:12345"));
    inHandshake("DNS name that is not ASCII", it -> it.names("DNS:localhost", "DNS:é.test"));
    inHandshake("URI with an empty label", it -> it.names("DNS:localhost", "URI:https://a..test"));
    for (String name :
        List.of(
            "DNS:",
            "DNS:etcd_1",
            "DNS:a b",
            "DNS:*.*.test",
            "URI:spiffe://a.test/b",
            "URI:relative",
            "email:no-domain")) {
      add("leaf: also named " + name, chain -> chain.leaf.names("DNS:localhost", name));
    }
    add("leaf: named IP:127.0.0.1", chain -> chain.leaf.names("IP:127.0.0.1"));
    add("leaf: named DNS:LocalHost", chain -> chain.leaf.names("DNS:LocalHost"));
    add(
        "leaf: host only in the common name",
        chain -> {
          chain.leaf.without(Extension.subjectAlternativeName).subject =
              new X500Name("CN=localhost");
        });
    add(
        "leaf: empty subject, critical alternative names",
        chain -> {
          criticalNames(chain.leaf, "DNS:localhost").subject = EMPTY;
        });
    add("leaf: empty subject", chain -> chain.leaf.subject = EMPTY);
    add(
        "leaf: issuer in upper case",
        chain -> {
          chain.leaf.issuerName = new X500Name("CN=INTERMEDIATE " + chain.intermediate.serial);
        });
    add(
        "leaf: issuer in another string type",
        chain -> {
          chain.leaf.issuerName =
              commonName(new DERPrintableString("intermediate " + chain.intermediate.serial));
        });
  }

  private static void rename(Draft draft, ASN1Encodable name) {
    draft.subject = commonName(name);
  }

  private static X500Name commonName(ASN1Encodable name) {
    return new X500Name(new RDN[] {new RDN(BCStyle.CN, name)});
  }

  private void keys() {
    everywhere("P-384 key", it -> it.key = TestKey.P384);
    everywhere("P-521 key", it -> it.key = TestKey.P521);
    everywhere("Ed25519 key", it -> it.key = TestKey.ED25519);
    everywhere("Ed448 key", it -> it.key = TestKey.ED448);
    everywhere("RSA key of 768 bits", it -> it.key = TestKey.RSA_768);
    everywhere("RSA key of 1024 bits", it -> it.key = TestKey.RSA_1024);
    everywhere("RSA key of 2048 bits", it -> it.key = TestKey.RSA_2048);
    everywhere("RSA exponent 3", it -> it.key = TestKey.RSA_EXPONENT_3);
    everywhere("RSA exponent of 33 bits", it -> it.key = TestKey.RSA_EXPONENT_33_BITS);
    inCas("P-224 key", it -> it.key = TestKey.P224);
    add("intermediate: secp256k1 key", chain -> chain.intermediate.key = TestKey.SECP256K1);
    inSurplus("secp256k1 key", it -> it.key = TestKey.SECP256K1);
    inSurplus("Ed448 key", it -> it.key = TestKey.ED448);
    inSurplus("RSA key of 768 bits", it -> it.key = TestKey.RSA_768);
    inSurplus("RSA key of 8192 bits", it -> it.publicKey = rsaPublicKey(8192));
    inSurplus("RSA key of 8200 bits", it -> it.publicKey = rsaPublicKey(8200));
  }

  private static SubjectPublicKeyInfo rsaPublicKey(int bits) {
    try {
      return new SubjectPublicKeyInfo(
          new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE),
          new RSAPublicKey(BigInteger.ONE.setBit(bits - 1), BigInteger.valueOf(65_537)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void signatures() {
    for (String hash : List.of("SHA1", "SHA224", "SHA384", "SHA512", "SHA3-256")) {
      everywhere(
          "signed with " + hash + " and ECDSA",
          it -> {
            it.algorithm = new JcaContentSignerBuilder(hash + "withECDSA");
          });
    }
    for (String hash : List.of("MD5", "SHA1", "SHA512")) {
      everywhere(
          "signed with " + hash + " and RSA",
          it -> {
            it.issuer.key = TestKey.RSA_2048;
            it.algorithm = new JcaContentSignerBuilder(hash + "withRSA");
          });
    }
    for (int salt : List.of(20, 32, 222)) {
      everywhere(
          "signed with RSA-PSS, SHA256 and a salt of " + salt + " bytes",
          it -> {
            it.issuer.key = TestKey.RSA_2048;
            it.algorithm =
                new JcaContentSignerBuilder(
                        "RSAPSS",
                        new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, salt, 1))
                    .setProvider(TestKey.BOUNCY_CASTLE);
          });
    }
    everywhere("signed with another key", it -> it.signingKey = TestKey.OTHER);
    everywhere("signed with another type of key", it -> it.signingKey = TestKey.ED25519);
    add(
        "leaf: forged signature of a P-224 CA",
        chain -> {
          chain.intermediate.key = TestKey.P224;
          chain.leaf.signingKey = TestKey.OTHER;
        });
  }

  private void nameConstraints() {
    constrain("+DNS:a.test", "DNS:a.test", "DNS:b.A.test", "DNS:ba.test", "DNS:*.a.test");
    constrain("+DNS:a.test", "DNS:a.test.", "IP:10.0.0.1");
    constrain("+DNS:.a.test", "DNS:a.test", "DNS:b.a.test");
    constrain("+DNS:", "DNS:a.test");
    constrain("-DNS:a.test", "DNS:b.a.test", "DNS:b.test");
    constrain("-DNS:b.a.test", "DNS:*.a.test", "DNS:*.c.a.test");
    constrain("+IP:10.0.0.0/9", "IP:10.127.0.1", "IP:10.128.0.1", "IP:fd00::1");
    constrain("+IP:fd00::/8", "IP:fd00::1", "IP:10.0.0.1");
    constrain("-IP:10.0.0.0/8", "IP:10.0.0.1", "IP:11.0.0.1");
    constrain("+email:a.test", "email:x@a.test", "email:x@b.a.test", "email:x@b.test", "email:x");
    constrain("+email:x@a.test", "email:x@A.test", "email:X@a.test", "email:xy@a.test");
    constrain("+URI:a.test", "URI:spiffe://a.test/x", "URI:https://u@b.a.test:1/", "URI:urn:a:b");
    constrain("-URI:.a.test", "URI:https://b.a.test", "URI:https://a.test", "URI:http://10.0.0.1");
    inCas("excludes all DNS names", it -> it.constraints(true, "-DNS:"));
    inCas("permits another host", it -> it.constraints(false, "+DNS:a.test"));
    inCas("permits another directory", it -> it.constraints(false, "+dirName:O=a"));
    inCas("permits another directory, critical", it -> it.constraints(true, "+dirName:O=a"));
    inCas(
        "violates its own constraints",
        it -> it.constraints(true, "+DNS:localhost").names("DNS:a.test"));
    inHandshake("empty name constraints", it -> it.constraints(false));
    inHandshake("constraint with a trailing dot", it -> it.constraints(false, "-DNS:a.test."));
    inHandshake("constraint with an invalid mask", it -> it.constraints(false, "-rawIP:12345678"));
    add(
        "the intermediate's name violates the root's constraints",
        chain -> {
          chain.root.constraints(true, "+DNS:localhost");
          chain.intermediate.names("DNS:a.test");
        });
    add(
        "the leaf's common name violates constraints",
        chain -> {
          chain.root.constraints(true, "+DNS:localhost");
          chain.leaf.subject = new X500Name("CN=a.test");
        });
  }

  /**
   * Adds cases in which a CA has {@code constraint} and permits localhost. Each leaf is for
   * localhost and one of {@code names}.
   */
  private void constrain(String constraint, String... names) {
    for (String name : names) {
      String description = "constraint " + constraint + ", leaf " + name;
      String local = constraint.startsWith("+DNS") ? "+DNS:localhost" : "-DNS:other.invalid";
      add(
          "intermediate: " + description,
          chain -> {
            chain.intermediate.constraints(true, constraint, local);
            chain.leaf.names("DNS:localhost", name);
          });
      add(
          "root: " + description,
          chain -> {
            chain.root.constraints(true, constraint, local);
            chain.leaf.names("DNS:localhost", name);
          });
    }
  }

  private void policies() {
    for (String upper : List.of("A", "any", "none")) {
      for (String lower : List.of("A", "B", "any", "none")) {
        add(
            "policy required, intermediate " + upper + ", leaf " + lower,
            chain -> {
              limitPolicies(policy(chain.intermediate, upper), 0, 0);
              policy(chain.leaf, lower);
            });
      }
    }
    everywhere("critical policy", it -> policy(it, "A"));
    everywhere("requires a policy at once", it -> limitPolicies(it, 0, 0));
    inCas("requires a policy after 1", it -> limitPolicies(it, 0, 1));
    inCas("requires a policy after 2", it -> limitPolicies(it, 0, 2));
    inHandshake("a policy twice", it -> policy(it, "A", "A"));
    add("intermediate: maps any policy", chain -> map(policy(chain.intermediate, "A"), "any", "B"));
    for (String lower : List.of("A", "B")) {
      add(
          "policy required, A mapped to B, leaf " + lower,
          chain -> {
            map(limitPolicies(policy(chain.intermediate, "A"), 0, 0), "A", "B");
            policy(chain.leaf, lower);
          });
    }
    for (int after : List.of(0, 1)) {
      add(
          "policy required, mapping inhibited after " + after,
          chain -> {
            limitPolicies(policy(chain.intermediate, "A"), 1, after);
            map(limitPolicies(policy(chain.deepen(), "A"), 0, 0), "A", "B");
            policy(chain.leaf, "B");
          });
      add(
          "policy required, any policy inhibited after " + after,
          chain -> {
            limitPolicies(policy(chain.intermediate, "A"), 0, 0)
                .with(Extension.inhibitAnyPolicy, true, new ASN1Integer(after));
            policy(chain.leaf, "any");
          });
    }
  }

  private static Draft policy(Draft draft, String... names) {
    return names[0].equals("none")
        ? draft
        : draft.with(
            Extension.certificatePolicies,
            true,
            Draft.sequence(Stream.of(names).map(name -> new DERSequence(POLICIES.get(name)))));
  }

  /** Field 0 requires an explicit policy, and field 1 inhibits mappings. */
  private static Draft limitPolicies(Draft draft, int field, int after) {
    return draft.with(
        Extension.policyConstraints,
        true,
        new DERSequence(new DERTaggedObject(false, field, new ASN1Integer(after))));
  }

  private static Draft map(Draft draft, String from, String to) {
    return draft.with(
        Extension.policyMappings,
        true,
        new DERSequence(new DERSequence(POLICIES.get(from), POLICIES.get(to))));
  }

  private void paths() {
    add(
        "no intermediate",
        chain -> {
          chain.leaf.issuedBy(chain.root);
          chain.sent.clear();
        });
    add("intermediate not sent", chain -> chain.sent.clear());
    add("intermediate sent twice", chain -> chain.sent.add(chain.intermediate));
    add("leaf sent twice", chain -> chain.sent.addFirst(chain.leaf));
    add("root sent first", chain -> chain.sent.addFirst(chain.root));
    add("root sent, but not trusted", chain -> chain.sent.add(chain.trusted.removeFirst()));
    add(
        "intermediates in reverse order",
        chain -> {
          chain.deepen();
          chain.sent.add(chain.sent.removeFirst());
        });
    add(
        "seven intermediates",
        chain -> {
          for (int i = 0; i < 6; i++) {
            chain.deepen();
          }
        });
    add("only the intermediate is trusted", chain -> chain.trusted.set(0, chain.intermediate));
    add("only the leaf is trusted", chain -> chain.trusted.set(0, chain.leaf));
    add(
        "intermediate trusted, root expired",
        chain -> {
          chain.trusted.add(chain.intermediate);
          chain.root.validDays(-2, -1);
        });
    add("self-signed leaf, not trusted", chain -> chain.leaf.issuedBy(chain.leaf));
    add(
        "self-signed leaf, a CA with its names and key is trusted",
        chain -> {
          chain.trusted.set(0, chain.trustLeaf().twin(chain.root).names("DNS:localhost"));
        });
    add(
        "self-signed leaf, a CA with its subject and key is trusted",
        chain -> {
          chain.trusted.set(0, chain.trustLeaf().twin(chain.root));
        });
  }

  private void alternativePaths() {
    alternative("expired", it -> it.validDays(-2, -1));
    alternative("for code signing", it -> it.purposes(id_kp_codeSigning));
    alternative("constrained", it -> it.constraints(true, "+DNS:a.test"));
    alternative("with another key", it -> it.key = TestKey.OTHER);
    add(
        "root cross-signed by an expired root",
        chain -> {
          Draft former = Draft.ca("former", TestKey.OTHER).validDays(-2, -1);
          chain.trusted.addFirst(former);
          chain.sent.add(chain.root.twin(former));
        });
    add(
        "only the cross-signing root is trusted",
        chain -> {
          chain.trusted.set(0, Draft.ca("former", TestKey.OTHER));
          chain.sent.addAll(List.of(chain.root, chain.root.twin(chain.trusted.getFirst())));
        });
    add(
        "untrusted CAs that have signed each other",
        chain -> {
          chain.trusted.clear();
          chain.sent.add(chain.root.twin(chain.intermediate));
        });
    for (int count : List.of(98, 99)) {
      add(
          count + " roots of the same name before the right one",
          chain -> {
            for (int i = 0; i < count; i++) {
              Draft namesake = chain.root.twin(chain.root);
              namesake.key = TestKey.OTHER;
              chain.trusted.addFirst(namesake);
            }
          });
    }
  }

  /** An unusable certificate of a CA precedes the usable one. */
  private void alternative(String name, Consumer<Draft> spoil) {
    add(
        "another intermediate of the same name, " + name,
        chain -> {
          chain.sent.addFirst(chain.intermediate.twin(chain.root));
          spoil.accept(chain.sent.getFirst());
        });
    add(
        "another root of the same name, " + name,
        chain -> {
          chain.trusted.addFirst(chain.root.twin(chain.root));
          spoil.accept(chain.trusted.getFirst());
        });
  }
}
