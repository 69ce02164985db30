using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Contract;

/// <summary>Reads and writes the steps on files of a <see cref="TransactionBody"/>, and the choice of parts that they share with a plain commit.</summary>
internal static class FileStepJson
{
    private static readonly string[] CommitNames = ContractJson.NamesOf<CommitFileBody>();
    private static readonly string[] MoveNames = ContractJson.NamesOf<MoveFileBody>();
    private static readonly string[] DeleteNames = ContractJson.NamesOf<DeleteFileBody>();
    private static readonly string[] PartNames = ContractJson.NamesOf<PartBody>();
    private static readonly string[] CommitUploadNames = ContractJson.NamesOf<CommitUploadBody>();

    /// <summary>Reads the value of a step's only member. Returns null, and reads nothing, if the step is not one on a file.</summary>
    /// <exception cref="MalformedJsonException">The step is invalid.</exception>
    public static Operation? TryRead(ref StrictJson json, string name, Func<string, Expiry> parseTimeToLive) => name switch
    {
        "commitFile" => ReadCommit(ref json, parseTimeToLive).ToOperation(),
        "moveFile" when ReadPaths(ref json, MoveNames) is var paths => new FileStep.Move(paths[0], paths[1]).ToOperation(),
        "deleteFile" => new FileStep.Delete(ReadPaths(ref json, DeleteNames)[0]).ToOperation(),
        _ => null,
    };

    /// <summary>Reads a <see cref="CommitUploadBody"/>, which may be empty. Returns null for all parts.</summary>
    /// <exception cref="MalformedJsonException">The body is invalid.</exception>
    public static ImmutableArray<(int Number, uint? Crc32C)>? ReadChosenParts(ReadOnlySpan<byte> body)
    {
        var json = new StrictJson(body.IsEmpty ? "{}"u8 : body) { OmitsNulls = true };
        ImmutableArray<(int Number, uint? Crc32C)>? parts = null;
        for (var seen = json.StartObject(); json.TryReadName(seen, CommitUploadNames, out _);)
        {
            parts = ReadParts(ref json);
        }

        json.End();
        return parts;
    }

    public static void Write(Utf8JsonWriter json, FileStep step) => ContractJson.Write(json, step switch
    {
        FileStep.Commit commit => new StepBody(CommitFile: new(
            commit.Upload,
            commit.Parts?.Select(static part => new PartBody(part.Number, FormatChecksum(part.Crc32C))).ToList(),
            FormatChecksum(commit.Crc32C),
            FormatTimeToLive(commit.Expiry),
            commit.Lease)),
        FileStep.Move move => new StepBody(MoveFile: new(FileText.Encode(move.Source), FileText.Encode(move.Target))),
        _ => new StepBody(DeleteFile: new(FileText.Encode(((FileStep.Delete)step).Path))),
    });

    private static string? FormatChecksum(uint? checksum) => checksum is { } given ? FileText.FormatChecksum(given) : null;

    private static string? FormatTimeToLive(Expiry expiry) => expiry switch
    {
        { Kind: ExpiryKind.Never } => null,
        { IsPermanent: true } => "never",
        { Kind: ExpiryKind.After } => FormattableString.Invariant($"{expiry.Milliseconds}ms"),
        _ => throw new ArgumentException("A file can have a time to live, but not a fixed time of expiry.", nameof(expiry)),
    };

    private static FileStep.Commit ReadCommit(ref StrictJson json, Func<string, Expiry> parseTimeToLive)
    {
        var commit = new FileStep.Commit("");
        for (var seen = json.StartObject(); json.TryReadName(seen, CommitNames, out var name);)
        {
            commit = name switch
            {
                "upload" => commit with { Upload = json.ReadText(ParseUpload) },
                "parts" => commit with { Parts = ReadParts(ref json) },
                "crc32c" => commit with { Crc32C = json.ReadText(FileText.ParseChecksum) },
                "ttl" => commit with { Expiry = json.ReadText(parseTimeToLive) },
                _ => commit with { Lease = json.ReadText(ValueText.ParseLease) },
            };
        }

        return commit.Upload.Length > 0 ? commit : throw json.Error("The member 'upload' is missing.");
    }

    private static string ParseUpload(string text) => ContentId.TryParse(text, out _)
        ? text
        : throw new MalformedJsonException("The upload id is invalid. Use the 32 hexadecimal digits that were returned when it began.");

    private static ImmutableArray<(int Number, uint? Crc32C)> ReadParts(ref StrictJson json)
    {
        var parts = ImmutableArray.CreateBuilder<(int Number, uint? Crc32C)>();
        while (json.TryReadElement(parts.Count, FileLimits.MaxParts))
        {
            (int Number, uint? Crc32C) part = default;
            for (var seen = json.StartObject(); json.TryReadName(seen, PartNames, out var name);)
            {
                part = name == "number" ? part with { Number = (int)json.ReadNumber(1, FileLimits.MaxParts) }
                    : part with { Crc32C = json.ReadText(FileText.ParseChecksum) };
            }

            parts.Add(part.Number > 0 ? part : throw json.Error("The member 'number' is missing."));
        }

        return parts.DrainToImmutable();
    }

    /// <summary>Reads an object that must have a path under each of the names, and returns the paths in the order of the names.</summary>
    private static string[] ReadPaths(ref StrictJson json, string[] names)
    {
        var paths = new string[names.Length];
        var seen = json.StartObject();
        while (json.TryReadName(seen, names, out var name))
        {
            paths[Array.IndexOf(names, name)] = json.ReadText(FileText.ParsePath);
        }

        return names.Except(seen).FirstOrDefault() is { } missing ? throw json.Error($"The member '{missing}' is missing.") : paths;
    }
}
