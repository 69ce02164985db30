namespace OrleansStore.Service.Access.Modes;

/// <summary>The names of the modes in messages, which are also those of the flag <c>--access</c>.</summary>
internal static class AccessModeNames
{
    public static string Of(AccessMode mode) => mode switch { AccessMode.Off => "off", AccessMode.Audit => "audit", _ => "on" };
}
