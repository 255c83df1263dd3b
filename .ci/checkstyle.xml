<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Standard checks only. Layout is the formatter's job. -->
<module name="Checker">
  <module name="TreeWalker">
    <module name="MethodLength"><property name="max" value="60"/><property name="countEmpty" value="false"/></module>
    <module name="CyclomaticComplexity"><property name="max" value="15"/><property name="switchBlockAsSingleDecisionPoint" value="true"/></module>
    <module name="ParameterNumber"><property name="ignoreOverriddenMethods" value="true"/></module>
    <!-- A released record that gains a component keeps its earlier constructor. -->
    <module name="SuppressionXpathSingleFilter">
      <property name="checks" value="ParameterNumber"/>
      <property name="query" value="//RECORD_DEF/OBJBLOCK/CTOR_DEF/IDENT"/>
    </module>
    <!-- The released constructor of JobSubmission passes on one line for each key of the job file. -->
    <module name="SuppressionXpathSingleFilter">
      <property name="checks" value="MethodLength"/>
      <property name="message" value="Method JobSubmission "/>
    </module>
    <!-- One switch has a case for each command, so that the compiler asks for a new one. -->
    <module name="SuppressionXpathSingleFilter">
      <property name="checks" value="MethodLength|CyclomaticComplexity"/>
      <property name="query" value="//CLASS_DEF[IDENT[@text='RequiredFeature']]//METHOD_DEF[.//PARAMETER_DEF/IDENT[@text='command']]"/>
    </module>
    <!-- libpmix fixes the signatures of its upcalls. -->
    <module name="SuppressionXpathSingleFilter">
      <property name="checks" value="ParameterNumber"/>
      <property name="query" value="//CLASS_DEF[IDENT[@text='PmixService']]//METHOD_DEF/IDENT[@text='fence']"/>
    </module>
    <module name="NestedIfDepth"><property name="max" value="2"/></module>
    <module name="NestedTryDepth"><property name="max" value="2"/></module>

    <module name="TypeName"/>
    <module name="MethodName"/>
    <module name="MemberName"/>
    <module name="ParameterName"/>
    <module name="LocalVariableName"/>
    <module name="ConstantName"/>

    <module name="AvoidStarImport"/>
    <module name="RedundantImport"/>
    <module name="OneTopLevelClass"/>
    <module name="ModifierOrder"/>
    <module name="NeedBraces"/>
    <module name="UpperEll"/>
    <module name="ArrayTypeStyle"/>

    <module name="EmptyCatchBlock"/>
    <module name="EmptyStatement"/>
    <module name="EqualsHashCode"/>
    <module name="FallThrough"/>
    <module name="StringLiteralEquality"/>
    <module name="SimplifyBooleanExpression"/>
    <module name="SimplifyBooleanReturn"/>
  </module>
</module>
