namespace OrleansStore.Contract;

/// <summary>The names that the HTTP API uses for rights, modes and kinds of credentials.</summary>
internal static class AccessNames
{
    private static readonly (string Name, int Bit)[] KeyRightNames =
        [("read", (int)KeyRights.Read), ("write", (int)KeyRights.Write), ("lock", (int)KeyRights.Lock), ("enqueue", (int)KeyRights.Enqueue)];

    private static readonly (string Name, int Bit)[] StoreRightNames =
    [
        ("monitor", (int)StoreRights.Monitor), ("operate", (int)StoreRights.Operate), ("backup", (int)StoreRights.Backup),
        ("impersonate", (int)StoreRights.Impersonate), ("admin", (int)StoreRights.Admin),
    ];

    public static string[] Of(KeyRights rights) => Format(KeyRightNames, (int)rights);

    public static string[] Of(StoreRights rights) => Format(StoreRightNames, (int)rights);

    public static string Of(CredentialKind kind) => kind switch
    {
        CredentialKind.Token => "token",
        CredentialKind.OpenId => "openid",
        CredentialKind.Certificate => "certificate",
        CredentialKind.S3Key => "s3",
        _ => "unknown",
    };

    public static string Of(AccessMode mode) => mode switch
    {
        AccessMode.Off => "off",
        AccessMode.Audit => "audit",
        AccessMode.On => "on",
        _ => "unknown",
    };

    /// <summary>Parses the kind of a credential; null if this release does not know it.</summary>
    public static CredentialKind? FindKind(string name) => name switch
    {
        "token" => CredentialKind.Token,
        "openid" => CredentialKind.OpenId,
        "certificate" => CredentialKind.Certificate,
        "s3" => CredentialKind.S3Key,
        _ => null,
    };

    /// <summary>Parses a mode; null if this release does not know it.</summary>
    public static AccessMode? FindMode(string name) =>
        name switch { "off" => AccessMode.Off, "audit" => AccessMode.Audit, "on" => AccessMode.On, _ => null };

    /// <summary>Parses the rights of a rule.</summary>
    /// <param name="names">The names.</param>
    /// <param name="pointer">The location of the array in a request. Null ignores unknown names, which an answer of a later release may have.</param>
    /// <exception cref="MalformedJsonException">A name in a request is unknown.</exception>
    public static KeyRights ParseKeyRights(IReadOnlyList<string> names, string? pointer) => (KeyRights)Parse(KeyRightNames, names, "a rule", pointer);

    /// <summary>Parses rights for the whole store, in the same way as <see cref="ParseKeyRights"/>.</summary>
    public static StoreRights ParseStoreRights(IReadOnlyList<string> names, string? pointer) =>
        (StoreRights)Parse(StoreRightNames, names, "the whole store", pointer);

    private static string[] Format((string Name, int Bit)[] known, int bits) =>
        [.. known.Where(each => (bits & each.Bit) != 0).Select(static each => each.Name)];

    private static int Parse((string Name, int Bit)[] known, IReadOnlyList<string> names, string scope, string? pointer)
    {
        var bits = 0;
        for (var index = 0; index < names.Count; index++)
        {
            var bit = Array.Find(known, each => each.Name == names[index]).Bit;
            bits |= bit != 0 || pointer is null
                ? bit
                : throw new MalformedJsonException(
                    $"The right is unknown. The rights for {scope} are {string.Join(", ", Format(known, ~0))}.", $"{pointer}/{index}");
        }

        return bits;
    }
}
