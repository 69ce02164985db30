using System.Text.Json;
using OrleansStore.Buckets.Identity;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.Indexes;

/// <summary>An entry with its build.</summary>
internal readonly record struct BuildEntry(IndexBuild Build, IndexEntry Entry)
{
    public bool IsExclusive => Build.Values.IsExclusive(Entry.Values.Span);
}

/// <summary>The difference between the entries of two values of one key. It is a function of the copy, the key and those values alone.</summary>
internal sealed class DocumentChange
{
    // Changing an entry costs about as much as this many bytes of its key, and parsing a byte of a document costs about an eighth of one.
    private const int EntryWork = 64;
    private const int ParsedBytesPerWork = 8;

    private static readonly string NoObject = $"It is not a JSON object in UTF-8 with at most {IndexLimits.MaxDepth} levels.";
    private static readonly string NoId = $"The id of a document has 1 to {IndexLimits.MaxIdBytes} bytes.";

    private readonly ReadOnlyMemory<byte>? _before;
    private readonly ReadOnlyMemory<byte>? _after;

    /// <summary>Compares two values. Null stands for no record.</summary>
    public DocumentChange(CollectionCopy copy, StoreKey key, ReadOnlyMemory<byte>? before, ReadOnlyMemory<byte>? after)
    {
        (Copy, Key, _before, _after) = (copy, key, before, after);
        var hasId = CollectionName.IdOf(key).Length is > 0 and <= IndexLimits.MaxIdBytes;
        using var old = hasId && !copy.Builds.IsEmpty && before is { } stored ? DocumentJson.TryParse(stored) : null;
        using var next = hasId && after is { } written ? DocumentJson.TryParse(written) : null;
        var flaw = after is null || next is not null ? null : hasId ? NoObject : NoId;
        Refusal = !copy.Exists ? null
            : flaw is not null ? new IndexRefusal(key, "", flaw)
            : next is not null && copy.MinVersion > 1 && DocumentJson.VersionOf(next.RootElement) < copy.MinVersion
                ? new IndexRefusal(key, "", $"Its member {DocumentJson.VersionName} must be at least {copy.MinVersion}. Upgrade the program that writes it.")
            : null;
        foreach (var build in copy.Builds)
        {
            Compare(build, old, next, flaw);
        }
    }

    public CollectionCopy Copy { get; }

    public StoreKey Key { get; }

    public List<BuildEntry> Gained { get; } = [];

    public List<BuildEntry> Lost { get; private set; } = [];

    /// <summary>The values of unique indexes that the document has before and after.</summary>
    public List<(IndexBuild Build, byte[] Values)> Kept { get; } = [];

    /// <summary>The builds that the new value does not fit, and why; null if there are none.</summary>
    public List<(IndexBuild Build, string Problem)>? Misfits { get; private set; }

    /// <summary>Why a write of the new value is refused; null if it is valid.</summary>
    public IndexRefusal? Refusal { get; private set; }

    /// <summary>An estimate of the cost of applying the change, in bytes of entries. It decides where commands end, so it is a stored format.</summary>
    public long Work => Copy.Builds.IsEmpty ? 0 : WorkOf(Gained) + WorkOf(Lost) + (((_before?.Length ?? 0) + (_after?.Length ?? 0)) / ParsedBytesPerWork);

    /// <summary>Returns why a write that has no <see cref="Refusal"/> is refused from feature level 10 on; null if it is valid.</summary>
    public IndexRefusal? FindLaterRefusal()
    {
        if (!Copy.Exists || _after is not { } after)
        {
            return null;
        }

        if (DocumentJson.HasHalfSurrogate(after.Span))
        {
            return new IndexRefusal(Key, "", "It has a text with half of a surrogate pair. Cut texts only between whole characters.");
        }

        return _before is { } before && VersionOf(before) is > 1 and var stored && VersionOf(after) < stored
            ? new IndexRefusal(Key, "", DocumentVersion.Lowered)
            : null;
    }

    /// <summary>Returns a change that lists only the lost entries that are exclusive, and so needs less memory. It cannot be applied.</summary>
    public DocumentChange WithExclusiveLosses()
    {
        var change = (DocumentChange)MemberwiseClone();
        change.Lost = Lost.FindAll(static each => each.IsExclusive);
        return change;
    }

    /// <summary>Whether the same arguments have produced this change.</summary>
    public bool IsOf(CollectionCopy copy, ReadOnlyMemory<byte>? before, ReadOnlyMemory<byte>? after) =>
        ReferenceEquals(copy, Copy) && AreEqual(before, _before) && AreEqual(after, _after);

    private static int VersionOf(ReadOnlyMemory<byte> value)
    {
        using var document = DocumentVersion.MayBeStatedIn(value.Span) ? DocumentJson.TryParse(value) : null;
        return document is null ? 1 : DocumentJson.VersionOf(document.RootElement);
    }

    private static long WorkOf(List<BuildEntry> entries) => entries.Sum(static each => (long)EntryWork + each.Entry.Key.Bytes.Length);

    private static bool AreEqual(ReadOnlyMemory<byte>? left, ReadOnlyMemory<byte>? right) =>
        left.HasValue == right.HasValue && left.GetValueOrDefault().Span.SequenceEqual(right.GetValueOrDefault().Span);

    private void Compare(IndexBuild build, JsonDocument? old, JsonDocument? next, string? problem)
    {
        var before = old is null ? [] : build.Values.Of(old.RootElement, out _);
        var after = next is null ? [] : build.Values.Of(next.RootElement, out problem);
        if (problem is not null)
        {
            (Misfits ??= []).Add((build, RefusalCodec.Shorten(problem)));
            Refusal ??= build.IsStrict ? new IndexRefusal(Key, build.Name, Misfits[^1].Problem) : null;
        }

        foreach (var values in before)
        {
            if (!IndexValues.Contains(after, values))
            {
                Lost.Add(new BuildEntry(build, IndexEntry.Of(Key, build.Id, values)));
            }
        }

        foreach (var values in after)
        {
            if (!IndexValues.Contains(before, values))
            {
                Gained.Add(new BuildEntry(build, IndexEntry.Of(Key, build.Id, values)));
            }
            else if (build.Values.IsExclusive(values))
            {
                Kept.Add((build, values));
            }
        }
    }
}
