// SPDX-License-Identifier: Apache-2.0
package io.cairn.lanecheck;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.lang.classfile.AnnotationValue;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.reflect.AccessFlag;
import java.security.ProtectionDomain;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Inserts the calls of {@link LaneCheck} into lanes and into annotated classes. */
final class Weaver implements ClassFileTransformer {
  /** The values of {@code OnLane} that allow every lane. */
  private static final Set<String> UNCHECKED = Set.of("any", "caller", "owner", "simulation");

  /** The default resolver would load classes, among them the one that is being defined. */
  private static final ClassFile FILES =
      ClassFile.of(
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(Weaver.class.getClassLoader())));

  private static final ClassDesc CHECK = ClassDesc.of("io.cairn.lanecheck.LaneCheck");
  private static final ClassDesc LANE = ClassDesc.of("io.cairn.spi.environment.Lane");
  private static final ClassDesc ON_LANE = ClassDesc.of("io.cairn.spi.environment.OnLane");
  private static final ClassDesc ACTS_AS = ClassDesc.of("io.cairn.spi.environment.ActsAs");
  private static final ClassDesc TASK = ClassDesc.of("java.lang.Runnable");

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> redefined,
      ProtectionDomain domain,
      byte[] bytes) {
    if (name == null
        || !name.startsWith("io/cairn/")
        || name.startsWith("io/cairn/lanecheck/LaneCheck")
        || !Weaver.class.getClassLoader().equals(loader)) {
      return null;
    }
    try {
      return weave(FILES.parse(bytes));
    } catch (RuntimeException | LinkageError e) {
      // The JVM would ignore the exception, and load the class without its checks.
      LaneCheck.record("cannot add the checks of lanes to " + name, e);
      return null;
    }
  }

  private static byte @Nullable [] weave(ClassModel type) {
    if (type.methods().stream().noneMatch(method -> changes(type, method))) {
      return null;
    }
    return FILES.transformClass(
        type,
        (woven, member) -> {
          if (member instanceof MethodModel method && changes(type, method)) {
            woven.transformMethod(
                method,
                (builder, part) -> {
                  if (part instanceof CodeModel body) {
                    builder.withCode(code -> weave(type, method, body, code));
                  } else {
                    builder.with(part);
                  }
                });
          } else {
            woven.with(member);
          }
        });
  }

  private static boolean changes(ClassModel type, MethodModel method) {
    return submits(type, method)
        || findValue(method, ACTS_AS).isPresent()
        || findOwner(type, method).isPresent();
  }

  private static void weave(ClassModel type, MethodModel method, CodeModel body, CodeBuilder code) {
    if (submits(type, method)) {
      code.aload(0).invokeinterface(LANE, "name", MethodTypeDesc.of(CD_String)).aload(1);
      code.invokestatic(CHECK, "on", MethodTypeDesc.of(TASK, CD_String, TASK)).astore(1);
    }
    Optional<String> role = findValue(method, ACTS_AS);
    if (role.isPresent()) {
      code.loadConstant(role.get());
      code.invokestatic(CHECK, "actAs", MethodTypeDesc.of(CD_void, CD_String));
    }
    findOwner(type, method)
        .ifPresent(owner -> {
          String where = type.thisClass().asSymbol().displayName() + "." + method.methodName();
          code.loadConstant(owner).loadConstant(where);
          code.invokestatic(CHECK, "enter", MethodTypeDesc.of(CD_void, CD_String, CD_String));
        });
    Label start = code.newBoundLabel();
    for (var element : body) {
      if (role.isPresent() && element instanceof ReturnInstruction) {
        code.invokestatic(CHECK, "endActing", MTD_void);
      }
      code.with(element);
    }
    if (role.isPresent()) {
      Label end = code.newBoundLabel();
      code.invokestatic(CHECK, "endActing", MTD_void).athrow().exceptionCatchAll(start, end, end);
    }
  }

  /** Whether this is {@code Lane.execute}. */
  private static boolean submits(ClassModel type, MethodModel method) {
    return method.methodName().equalsString("execute")
        && method.methodTypeSymbol().equals(MethodTypeDesc.of(CD_void, TASK))
        && type.interfaces().stream().anyMatch(each -> each.matches(LANE));
  }

  private static Optional<String> findOwner(ClassModel type, MethodModel method) {
    return findValue(method, ON_LANE)
        .or(() -> findValue(type, ON_LANE).filter(_ -> belongsToClass(type, method)))
        .filter(owner -> !UNCHECKED.contains(owner));
  }

  /** A private method or a lambda that uses no mutable field may run anywhere. */
  private static boolean belongsToClass(ClassModel type, MethodModel method) {
    if (method.flags().has(AccessFlag.STATIC) || method.methodName().equalsString("<init>")) {
      return false;
    }
    return !method.flags().has(AccessFlag.PRIVATE)
        || method.code().stream()
            .flatMap(CodeModel::elementStream)
            .anyMatch(each -> each instanceof FieldInstruction use && isMutable(type, use));
  }

  private static boolean isMutable(ClassModel type, FieldInstruction use) {
    return use.owner().equals(type.thisClass())
        && type.fields().stream()
            .filter(field -> field.fieldName().equals(use.name()))
            .filter(field -> !field.flags().has(AccessFlag.VOLATILE))
            .anyMatch(field ->
                !field.flags().has(AccessFlag.FINAL)
                    || use.type()
                        .stringValue()
                        .matches("Ljava/util/\\w*(List|Set|Map|Deque|Queue);"));
  }

  private static Optional<String> findValue(AttributedElement element, ClassDesc annotation) {
    return element.findAttribute(Attributes.runtimeInvisibleAnnotations()).stream()
        .flatMap(all -> all.annotations().stream())
        .filter(each -> each.classSymbol().equals(annotation))
        .map(each -> ((AnnotationValue.OfString) each.elements().getFirst().value()).stringValue())
        .findFirst();
  }
}
