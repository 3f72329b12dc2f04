<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Maven 3.8 cannot read the annotations of a class that is compiled for Java 17. -->
<component-set>
  <components>
    <component>
      <role>org.codehaus.plexus.compiler.Compiler</role>
      <!-- The plugin passes a compiler the toolchain's program that has this name. -->
      <role-hint>java</role-hint>
      <implementation>io.cairn.compiler.SharedCompiler</implementation>
    </component>
  </components>
</component-set>
