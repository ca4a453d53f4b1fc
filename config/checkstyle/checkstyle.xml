<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Rules for main and test sources. Spotless owns layout, and the compiler's -Xlint:all finds raw types and unchecked casts. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="fileExtensions" value="java"/>

  <module name="BeforeExecutionExclusionFileFilter">
    <property name="fileNamePattern" value="[/\\](${released})\.java$"/>
  </module>
  <module name="SuppressWarningsFilter"/>

  <module name="FileLength"><property name="max" value="500"/></module>

  <!-- Tests may check the names, since those are on the wire. -->
  <module name="RegexpMultiline">
    <property name="id" value="ErrorName"/>
    <property name="format" value="new AdminException\(\s*&quot;|\.error\(\)\s*\.equals\(|(switch \(|contains\()\w+\.error\(\)\)"/>
    <property name="message" value="Use AdminError and AdminException.kind(), not the name of an error."/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="ErrorName"/>
    <property name="files" value="[/\\]src[/\\]test[/\\]"/>
  </module>

  <module name="TreeWalker">
    <!-- A justified exception is @SuppressWarnings("checkstyle:RuleName") with a comment that gives the reason. -->
    <module name="SuppressWarningsHolder"/>

    <!-- Likely bugs -->
    <module name="CovariantEquals"/>
    <module name="EqualsHashCode"/>
    <module name="StringLiteralEquality"/>
    <module name="FallThrough"/>
    <module name="MissingSwitchDefault"/>
    <module name="EmptyStatement"/>
    <module name="EmptyCatchBlock"/>
    <module name="IllegalCatch"><property name="illegalClassNames" value="Throwable, java.lang.Throwable"/></module>
    <module name="NoFinalizer"/>
    <module name="UnusedLocalVariable"/>
    <module name="RegexpSinglelineJava">
      <property name="id" value="Sleep"/>
      <property name="format" value="\b(Thread|[A-Z]*SECONDS)\.sleep\("/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Wait for a condition or schedule the work; do not sleep."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="DefaultLocale"/>
      <property name="format" value="\.to(Lower|Upper)Case\(\)"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="The result depends on the default locale; pass Locale.ROOT."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="StackTrace"/>
      <property name="format" value="\.printStackTrace\(\)"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Log the exception or throw it."/>
    </module>

    <!-- Unfinished work -->
    <module name="TodoComment"><property name="format" value="\b(TODO|FIXME)\b"/></module>
    <module name="IllegalImport">
      <property name="illegalClasses" value="org.junit.jupiter.api.Disabled, net.jqwik.api.Disabled"/>
    </module>

    <!-- Size -->
    <module name="MethodLength"><property name="max" value="80"/></module>
    <module name="ParameterNumber">
      <property name="max" value="7"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <module name="NestedIfDepth"><property name="max" value="3"/></module>

    <!-- Conventions -->
    <module name="AvoidStarImport"/>
    <module name="RedundantImport"/>
    <module name="UnusedImports"/>
    <module name="NeedBraces"/>
    <module name="OneTopLevelClass"/>
    <module name="ModifierOrder"/>
    <module name="SimplifyBooleanExpression"/>
    <module name="SimplifyBooleanReturn"/>
    <module name="UpperEll"/>
    <module name="PackageName"/>
    <module name="TypeName"/>
    <module name="MethodName"/>
    <module name="MemberName"/>
    <module name="ParameterName"/>
    <module name="LocalVariableName"/>
    <module name="MissingJavadocType"/>
  </module>
</module>
