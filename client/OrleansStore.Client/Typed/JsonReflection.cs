namespace OrleansStore.Client.Typed;

/// <summary>What trimmed and ahead-of-time compiled programs are told about JSON by reflection.</summary>
internal static class JsonReflection
{
    public const string Warning = "Types are read by reflection. Use the overload that takes a JsonTypeInfo.";

    public const string Guarded = "Reflection is used only if IsReflectionEnabledByDefault, which trimming turns off.";
}
