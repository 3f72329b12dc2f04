// SPDX-License-Identifier: Apache-2.0
import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces call sites that the JVM would link during startup with ordinary methods.
 *
 * <p>A switch over patterns, and {@code equals} and {@code hashCode} of a record, are calls whose
 * target the JVM generates when they are first made. The ahead-of-time cache keeps the targets of
 * lambdas, but not these: each takes up to several milliseconds of a start or of a first request,
 * and code that was compiled before has to be compiled again.
 */
final class StaticCalls {
  private static final ClassDesc OBJECTS = ClassDesc.of("java.util.Objects");
  private static final MethodTypeDesc EQUALS_ANY =
      MethodTypeDesc.of(ConstantDescs.CD_boolean, ConstantDescs.CD_Object, ConstantDescs.CD_Object);
  private static final MethodTypeDesc HASH_ANY =
      MethodTypeDesc.of(ConstantDescs.CD_int, ConstantDescs.CD_Object);
  private static final MethodTypeDesc SWITCH =
      MethodTypeDesc.of(ConstantDescs.CD_int, ConstantDescs.CD_Object, ConstantDescs.CD_int);
  private static final int HIDDEN_HELPER =
      ClassFile.ACC_PRIVATE | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC;

  private final ClassFile format;

  /** Creates a rewriter for classes whose references resolve in {@code jars}. */
  StaticCalls(List<Path> jars) throws IOException {
    List<URL> places = new ArrayList<>();
    for (Path jar : jars) {
      places.add(new File(jar.toString()).toURI().toURL());
    }
    ClassLoader loader = new URLClassLoader(places.toArray(URL[]::new));
    this.format =
        ClassFile.of(
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(loader)
                    .orElse(ClassHierarchyResolver.defaultResolver())));
  }

  /** The class with such calls replaced, or the same array if it has none. */
  byte[] replaceIn(byte[] content) {
    ClassModel model = format.parse(content);
    if (model.methods().stream().noneMatch(StaticCalls::hasGeneratedCall)) {
      return content;
    }
    Replacement replacement = new Replacement(model);
    return format.transformClass(
        model,
        ClassTransform.transformingMethodBodies(
                StaticCalls::hasGeneratedCall, CodeTransform.ofStateful(() -> replacement))
            .andThen(ClassTransform.endHandler(replacement::addMethods)));
  }

  private static boolean hasGeneratedCall(MethodModel method) {
    return method.code().isPresent()
        && method.code().get().elementStream().anyMatch(StaticCalls::isGeneratedCall);
  }

  private static boolean isGeneratedCall(CodeElement element) {
    return element instanceof InvokeDynamicInstruction call && (isSwitch(call) || isOfRecord(call));
  }

  /**
   * Whether the call is a switch whose cases are all types, rather than strings or enum constants.
   */
  private static boolean isSwitch(InvokeDynamicInstruction call) {
    return isFrom(call, "java.lang.runtime.SwitchBootstraps", "typeSwitch")
        && call.bootstrapArgs().stream()
            .allMatch(label -> label instanceof ClassDesc type && !type.isPrimitive());
  }

  private static boolean isOfRecord(InvokeDynamicInstruction call) {
    return isFrom(call, "java.lang.runtime.ObjectMethods", "bootstrap")
        && !call.name().equalsString("toString");
  }

  private static boolean isFrom(InvokeDynamicInstruction call, String type, String method) {
    DirectMethodHandleDesc bootstrap = call.bootstrapMethod();
    return bootstrap.owner().equals(ClassDesc.of(type)) && bootstrap.methodName().equals(method);
  }

  /** The replacements in one class. */
  private static final class Replacement implements CodeTransform {
    private record Call(String name, InvokeDynamicInstruction made) {}

    private final ClassDesc type;
    private final boolean isInterface;
    private final List<Call> calls = new ArrayList<>();

    Replacement(ClassModel model) {
      this.type = model.thisClass().asSymbol();
      this.isInterface = (model.flags().flagsMask() & ClassFile.ACC_INTERFACE) != 0;
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      if (!isGeneratedCall(element)) {
        code.with(element);
        return;
      }
      InvokeDynamicInstruction call = (InvokeDynamicInstruction) element;
      Call replaced = new Call(call.name().stringValue() + "$" + calls.size(), call);
      calls.add(replaced);
      code.invokestatic(type, replaced.name, typeOf(call), isInterface);
    }

    private static MethodTypeDesc typeOf(InvokeDynamicInstruction call) {
      return isSwitch(call) ? SWITCH : call.typeSymbol();
    }

    void addMethods(ClassBuilder target) {
      for (Call call : calls) {
        target.withMethodBody(
            call.name,
            typeOf(call.made),
            HIDDEN_HELPER,
            code -> {
              if (isSwitch(call.made)) {
                chooseCase(code, call.made.bootstrapArgs());
              } else if (call.made.name().equalsString("equals")) {
                compareFields(code, getters(call.made));
              } else {
                hashFields(code, getters(call.made));
              }
            });
      }
    }

    /**
     * Emits code that returns the first matching case from the given index on, or the number of
     * cases if none matches.
     */
    private static void chooseCase(CodeBuilder code, List<ConstantDesc> cases) {
      Label present = code.newLabel();
      code.aload(0).ifnonnull(present).iconst_m1().ireturn().labelBinding(present);
      for (int i = 0; i < cases.size(); i++) {
        Label next = code.newLabel();
        code.iload(1).loadConstant(i).if_icmpgt(next);
        code.aload(0).instanceOf((ClassDesc) cases.get(i)).ifeq(next);
        code.loadConstant(i).ireturn().labelBinding(next);
      }
      code.loadConstant(cases.size()).ireturn();
    }

    /** The getters follow the record's class and its field names in the bootstrap arguments. */
    private static List<DirectMethodHandleDesc> getters(InvokeDynamicInstruction call) {
      return call.bootstrapArgs().stream().skip(2).map(DirectMethodHandleDesc.class::cast).toList();
    }

    private void compareFields(CodeBuilder code, List<DirectMethodHandleDesc> getters) {
      Label differs = code.newLabel();
      code.aload(1).instanceOf(type).ifeq(differs);
      for (DirectMethodHandleDesc getter : getters) {
        ClassDesc field = getter.invocationType().returnType();
        code.aload(0).getfield(type, getter.methodName(), field);
        code.aload(1).checkcast(type).getfield(type, getter.methodName(), field);
        switch (TypeKind.from(field)) {
          case REFERENCE -> code.invokestatic(OBJECTS, "equals", EQUALS_ANY).ifeq(differs);
          case LONG -> code.lcmp().ifne(differs);
          case FLOAT, DOUBLE -> code.invokestatic(box(field), "compare", both(field)).ifne(differs);
          default -> code.if_icmpne(differs);
        }
      }
      code.iconst_1().ireturn().labelBinding(differs).iconst_0().ireturn();
    }

    private void hashFields(CodeBuilder code, List<DirectMethodHandleDesc> getters) {
      code.iconst_0();
      for (DirectMethodHandleDesc getter : getters) {
        ClassDesc field = getter.invocationType().returnType();
        code.bipush(31).imul().aload(0).getfield(type, getter.methodName(), field);
        if (field.isPrimitive()) {
          code.invokestatic(box(field), "hashCode", MethodTypeDesc.of(ConstantDescs.CD_int, field));
        } else {
          code.invokestatic(OBJECTS, "hashCode", HASH_ANY);
        }
        code.iadd();
      }
      code.ireturn();
    }

    private static MethodTypeDesc both(ClassDesc field) {
      return MethodTypeDesc.of(ConstantDescs.CD_int, field, field);
    }

    private static ClassDesc box(ClassDesc primitive) {
      return switch (TypeKind.from(primitive)) {
        case BOOLEAN -> ConstantDescs.CD_Boolean;
        case BYTE -> ConstantDescs.CD_Byte;
        case CHAR -> ConstantDescs.CD_Character;
        case SHORT -> ConstantDescs.CD_Short;
        case INT -> ConstantDescs.CD_Integer;
        case LONG -> ConstantDescs.CD_Long;
        case FLOAT -> ConstantDescs.CD_Float;
        case DOUBLE -> ConstantDescs.CD_Double;
        case REFERENCE, VOID -> throw new IllegalArgumentException(primitive.displayName());
      };
    }
  }
}
