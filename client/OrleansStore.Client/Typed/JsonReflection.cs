namespace OrleansStore.Client.Typed;

/// <summary>The texts of the trimming annotations on code that reads JSON by reflection.</summary>
internal static class JsonReflection
{
    public const string Warning = "Types are read by reflection. Use the overload that takes a JsonTypeInfo.";

    public const string Guarded = "Reflection is used only if IsReflectionEnabledByDefault, which trimming turns off.";
}
