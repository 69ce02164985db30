namespace System.Runtime.CompilerServices;

/// <summary>The attribute of .NET 9, for the net8.0 build. The compiler recognizes it by its name.</summary>
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Constructor | AttributeTargets.Property, Inherited = false)]
internal sealed class OverloadResolutionPriorityAttribute(int priority) : Attribute
{
    public int Priority => priority;
}
