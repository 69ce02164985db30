using System.Buffers.Binary;
using System.Text;

namespace OrleansStore;

/// <summary>The versioned directories of one keyspace. The default value has none. Immutable.</summary>
/// <remarks>Each is stored as the length of its name (1 byte), the flags (1), the retention mode (1), the period (2) and the name, in ordinal order.</remarks>
internal readonly record struct VersionRules
{
    /// <summary>The most versioned directories of a store.</summary>
    public const int MaxCount = 256;

    public const int MaxBytes = MaxCount * (FixedBytes + VersionRule.MaxDirectoryBytes);

    private const int FixedBytes = 5;
    private const int SuspendedFlag = 1;
    private const int LockedFlag = 2;
    private const int YearsFlag = 4;

    private readonly Dictionary<string, VersionRule>? _rules;

    private VersionRules(IEnumerable<VersionRule> rules) => _rules = rules.ToDictionary(static rule => rule.Directory, StringComparer.Ordinal);

    public int Count => _rules?.Count ?? 0;

    public IEnumerable<VersionRule> All => _rules is null ? [] : _rules.Values.OrderBy(static rule => rule.Directory, StringComparer.Ordinal);

    /// <summary>Reads the result of <see cref="Encode()"/>; null for any other bytes.</summary>
    public static VersionRules? Decode(ReadOnlySpan<byte> bytes)
    {
        List<VersionRule> rules = [];
        for (var rest = bytes; rest.Length >= FixedBytes && FixedBytes + rest[0] is var end && end <= rest.Length && rules.Count < MaxCount; rest = rest[end..])
        {
            rules.Add(new(
                Encoding.UTF8.GetString(rest[FixedBytes..end]), (rest[1] & SuspendedFlag) != 0, (rest[1] & LockedFlag) != 0, (RetentionMode)rest[2],
                BinaryPrimitives.ReadUInt16LittleEndian(rest[3..]), (rest[1] & YearsFlag) != 0));
        }

        var decoded = new VersionRules(rules.Where(static rule => rule.IsValid()).DistinctBy(static rule => rule.Directory));
        return bytes.SequenceEqual(decoded.Encode()) ? decoded : null;
    }

    public byte[] Encode() => [.. All.SelectMany(Encode)];

    public VersionRule? OfDirectory(string directory) => _rules?.GetValueOrDefault(directory);

    /// <summary>Returns the rule for a file. The marker of the directory itself has none.</summary>
    public VersionRule? OfFile(ReadOnlySpan<byte> path) =>
        Count > 0 && path.IndexOf((byte)'/') + 1 is > 0 and var end && end < path.Length ? OfDirectory(Encoding.UTF8.GetString(path[..end])) : null;

    public VersionRules With(VersionRule rule) => new(Without(rule.Directory).All.Append(rule));

    public VersionRules Without(string directory) => new(All.Where(rule => rule.Directory != directory));

    public bool Equals(VersionRules other) => ReferenceEquals(_rules, other._rules) || (Count == other.Count && All.SequenceEqual(other.All));

    public override int GetHashCode() => Count;

    private static byte[] Encode(VersionRule rule)
    {
        var name = Encoding.UTF8.GetBytes(rule.Directory);
        var flags = (rule.IsSuspended ? SuspendedFlag : 0) | (rule.IsLocked ? LockedFlag : 0) | (rule.CountsYears ? YearsFlag : 0);
        return [(byte)name.Length, (byte)flags, (byte)rule.DefaultMode, (byte)(rule.Period & 0xFF), (byte)(rule.Period >> 8), .. name];
    }
}
