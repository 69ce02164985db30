namespace OrleansStore.Client.Typed;

/// <summary>The warning that trimmed and ahead-of-time compiled programs get for JSON by reflection.</summary>
internal static class JsonReflection
{
    public const string Warning = "Types are read by reflection. Use the overload that takes a JsonTypeInfo.";
}
