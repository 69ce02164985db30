using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Indexes;

/// <summary>The version of a document, or that of the documents that a program writes.</summary>
/// <param name="Number">The version.</param>
/// <param name="CompatibleWith">The oldest version whose members this one still has with the same meaning. It is the version itself if there is none.</param>
internal readonly record struct DocumentVersion(int Number, int CompatibleWith)
{
    /// <summary>The member in which a document states <see cref="CompatibleWith"/>, unless that is its own version. This is a stored format.</summary>
    public const string CompatibilityName = "$compatibleWith";

    public const string IndexName = "_versions";

    /// <summary>The reason with which a bucket refuses a write that would lower the version of a document.</summary>
    public const string Lowered = $"A write cannot lower the {DocumentJson.VersionName} of a document. Write it with the newer program.";

    /// <summary>The index in which a query finds out whether its collection has documents of an incompatible version. This is a stored format.</summary>
    public static IndexDefinition Index { get; } =
        new(IndexName, [new([DocumentJson.VersionName], ValueKind.Number) { Default = JsonElement.Parse("1") }], IsUnique: false, IgnoresCase: false);

    /// <summary>Returns the version of a document. Its number is 0 if that is no positive whole number.</summary>
    public static DocumentVersion Of(JsonElement document)
    {
        var number = DocumentJson.VersionOf(document);
        var stated = DocumentJson.Find(document, CompatibilityName);
        return new(number, stated.ValueKind == JsonValueKind.Number && stated.TryGetInt32(out var oldest) && oldest > 0 ? Math.Min(oldest, number) : number);
    }

    /// <summary>Returns false if a document certainly has version 1. It does not parse the JSON.</summary>
    public static bool MayBeStatedIn(ReadOnlySpan<byte> json) => json.IndexOf("\"$"u8) >= 0 || json.IndexOf("\"\\u0024"u8) >= 0;

    /// <summary>Whether a program of this version may read a document. It upgrades an older one, and a newer one must allow it.</summary>
    public bool MayRead(DocumentVersion document) => document.CompatibleWith <= Number;

    /// <summary>Requires that a program of this version may read some documents.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.PreconditionFailed"/>: one is newer, and does not allow that.</exception>
    public void RequireReadable(ImmutableArray<StoreRecord> documents) => (this with { CompatibleWith = 1 }).RequireCompatible(documents);

    /// <summary>Requires that indexes have the same values for some documents as a program of this version reads from them.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.PreconditionFailed"/>: one has an incompatible version.</exception>
    public void RequireCompatible(ImmutableArray<StoreRecord> documents)
    {
        foreach (var record in documents)
        {
            using var json = MayBeStatedIn(record.Value.Span) ? DocumentJson.TryParse(record.Value) : null;
            var version = json is null ? new(1, 1) : Of(json.RootElement);
            if (Math.Max(version.Number, 1) < CompatibleWith || !MayRead(version))
            {
                throw new StoreException(
                    ErrorCode.PreconditionFailed,
                    $"The document '{DocumentIds.Of(record.Key)}' has version {version.Number}, which is not compatible with version {Number} of this program. "
                    + "Stop the older programs, and rewrite the documents with MigrateAsync in the newest one.");
            }
        }
    }
}
