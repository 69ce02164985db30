using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace OrleansStore;

/// <summary>The versioned directories of one keyspace. The default value has none. Immutable.</summary>
/// <remarks>
/// The topology is stored without encryption, so a directory is known only by the first half of the SHA-256 of its name and slash. Each is stored as that
/// hash (16 bytes), the flags (1), the retention mode (1) and the period (2), in the order of the hashes.
/// </remarks>
internal readonly record struct VersionRules
{
    /// <summary>The most versioned directories of a store.</summary>
    public const int MaxCount = 256;

    public const int MaxBytes = MaxCount * RuleBytes;

    private const int HashBytes = 16;
    private const int RuleBytes = HashBytes + 4;
    private const int SuspendedFlag = 1;
    private const int LockedFlag = 2;
    private const int YearsFlag = 4;
    private const int ClosingFlag = 8;

    private readonly Dictionary<UInt128, VersionRule>? _rules;

    // The first rule of each directory counts.
    private VersionRules(IEnumerable<KeyValuePair<UInt128, VersionRule>> rules) => _rules = rules.DistinctBy(static each => each.Key).ToDictionary();

    public int Count => _rules?.Count ?? 0;

    public bool HasLock => Entries.Any(static each => each.Value.IsLocked);

    private IEnumerable<KeyValuePair<UInt128, VersionRule>> Entries => _rules is null ? [] : _rules.OrderBy(static each => each.Key);

    /// <summary>Reads the result of <see cref="Encode"/>; null for any other bytes.</summary>
    public static VersionRules? Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxBytes || bytes.Length % RuleBytes != 0)
        {
            return null;
        }

        var decoded = new VersionRules(bytes.ToArray().Chunk(RuleBytes).Select(ReadEntry).Where(static each => each.Value.IsValid()));
        return bytes.SequenceEqual(decoded.Encode()) ? decoded : null;
    }

    public byte[] Encode() => [.. Entries.SelectMany(static each => WriteEntry(each.Key, each.Value))];

    public VersionRule? OfDirectory(string directory) => _rules?.GetValueOrDefault(HashOf(directory));

    /// <summary>Returns the rule for a file. The marker of the directory itself has none.</summary>
    public VersionRule? OfFile(ReadOnlySpan<byte> path) =>
        _rules is { Count: > 0 } && path.IndexOf((byte)'/') + 1 is > 0 and var end && end < path.Length ? _rules.GetValueOrDefault(HashOf(path[..end])) : null;

    public VersionRules With(string directory, VersionRule rule) => new(Entries.Prepend(new(HashOf(directory), rule)));

    public VersionRules With(VersionRules others) => new(others.Entries.Concat(Entries));

    public VersionRules Without(string directory) => new(Entries.ExceptBy([HashOf(directory)], static each => each.Key));

    /// <summary>Returns these rules as they are when no directory is being deleted.</summary>
    public VersionRules Reopened() => new(Entries.Select(static each => KeyValuePair.Create(each.Key, each.Value with { IsClosing = false })));

    public bool Equals(VersionRules other) =>
        ReferenceEquals(_rules, other._rules) || (Count == other.Count && Encode().AsSpan().SequenceEqual(other.Encode()));

    public override int GetHashCode() => Count;

    private static UInt128 HashOf(string directory) => HashOf(Encoding.UTF8.GetBytes(directory));

    private static UInt128 HashOf(ReadOnlySpan<byte> directory)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(directory, hash);
        return BinaryPrimitives.ReadUInt128BigEndian(hash);
    }

    private static KeyValuePair<UInt128, VersionRule> ReadEntry(byte[] bytes)
    {
        var (flags, mode, period) = (bytes[HashBytes], (RetentionMode)bytes[HashBytes + 1], BinaryPrimitives.ReadUInt16LittleEndian(bytes.AsSpan(^2)));
        var rule = new VersionRule((flags & SuspendedFlag) != 0, (flags & LockedFlag) != 0, mode, period, (flags & YearsFlag) != 0);
        return new(BinaryPrimitives.ReadUInt128BigEndian(bytes), rule with { IsClosing = (flags & ClosingFlag) != 0 });
    }

    private static byte[] WriteEntry(UInt128 hash, VersionRule rule)
    {
        var bytes = new byte[RuleBytes];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, hash);
        bytes[HashBytes] = (byte)((rule.IsSuspended ? SuspendedFlag : 0) | (rule.IsLocked ? LockedFlag : 0) | (rule.CountsYears ? YearsFlag : 0)
            | (rule.IsClosing ? ClosingFlag : 0));
        bytes[HashBytes + 1] = (byte)rule.DefaultMode;
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(^2), (ushort)rule.Period);
        return bytes;
    }
}
