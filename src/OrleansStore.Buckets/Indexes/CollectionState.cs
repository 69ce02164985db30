using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using OrleansStore.Buckets.Binary;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.Indexes;

/// <summary>The builds of a collection and how far its keeper has come. The bucket of the schema stores it. Immutable.</summary>
/// <remarks>It outlives its schema, so that the versions of a name never repeat and a delayed step can always be recognized.</remarks>
/// <param name="Version">Rises whenever the schema or the phase of a build changes.</param>
/// <param name="MinVersion">The lowest version of a document; 0 if the collection has no schema.</param>
/// <param name="Builds">The builds, and the names of the dropped indexes.</param>
internal sealed record CollectionState(ulong Version, int MinVersion, ImmutableArray<IndexBuild> Builds)
{
    /// <summary>With this many builds that await their deletion, the schema cannot be put again.</summary>
    public const int MaxEndedBuilds = 64;

    public static CollectionState None { get; } = new(0, 0, []);

    /// <summary>The version at which the schema last changed.</summary>
    public ulong Declared { get; init; }

    /// <summary>The latest version that all buckets are known to have.</summary>
    public ulong Installed { get; init; }

    /// <inheritdoc cref="CollectionSchema.HasClientFormat"/>
    public bool HasClientFormat { get; init; }

    /// <summary>Whether the index records of such clients must still be deleted.</summary>
    public bool HasClientRecords { get; init; }

    /// <inheritdoc cref="CollectionStatus.Progress"/>
    public (long Visited, long Total) Progress { get; init; }

    /// <inheritdoc cref="CollectionStatus.Stall"/>
    public string? Stall { get; init; }

    public bool Exists => MinVersion > 0;

    public bool IsSettled => Installed == Version && !HasClientRecords
        && Builds.All(static build => build.Phase is IndexPhase.Ready or IndexPhase.Failed or IndexPhase.Dropped);

    /// <summary>Whether a keeper must run. It also reports failed indexes.</summary>
    public bool NeedsKeeper => !IsSettled || Builds.Any(static build => build.Phase == IndexPhase.Failed);

    /// <inheritdoc cref="CollectionStatus.IsPreparing"/>
    public bool IsPreparing => Installed < Declared || HasClientFormat
        || Builds.Any(build => build.Phase == IndexPhase.Building && (build.IsReplacement || Progress.Total < IndexLimits.SmallCollection));

    /// <summary>The builds that stand for the indexes of the schema.</summary>
    public IEnumerable<IndexBuild> Indexes => Builds.Where(static build => build.IsDeclared || build.Phase == IndexPhase.Dropped);

    public static CollectionState Read(FieldReader reader) => new(reader.Number(), (int)reader.Count(int.MaxValue), reader.List(IndexBuild.Read))
    {
        Declared = reader.Number(),
        Installed = reader.Number(),
        HasClientFormat = reader.Flag(),
        HasClientRecords = reader.Flag(),
        Progress = (reader.Count(long.MaxValue), reader.Count(long.MaxValue)),
        Stall = reader.Text() is { Length: > 0 } stall ? stall : null,
    };

    public static CollectionState Decode(ReadOnlyMemory<byte> bytes) => Read(new FieldReader(bytes));

    public FieldWriter Write(FieldWriter writer) => writer.Number(Version).Count(MinVersion).List(Builds, IndexBuild.Write).Number(Declared).Number(Installed)
        .Flag(HasClientFormat).Flag(HasClientRecords).Count(Progress.Visited).Count(Progress.Total).Text(Stall ?? "");

    public byte[] Encode() => Write(new FieldWriter()).ToArray();

    public CollectionSchema ToSchema() => new([.. Indexes.Select(static build => build.Values.Definition)], MinVersion) { HasClientFormat = HasClientFormat };

    /// <summary>Returns the state after the schema was written or removed, or this instance if nothing has changed.</summary>
    /// <param name="name">The name of the collection.</param>
    /// <param name="schema">The schema; null if buckets have none to enforce.</param>
    /// <param name="now">The applied time. Versions follow it, so that they also rise across a restore into a new keyspace.</param>
    /// <param name="readsUnits">Whether the feature level lets new builds read durations with units.</param>
    public CollectionState Follow(ReadOnlyMemory<byte> name, CollectionSchema? schema, WallTime now, bool readsUnits)
    {
        if (schema is null ? !Exists : Exists && schema.HasClientFormat == HasClientFormat && schema.Encode().AsSpan().SequenceEqual(ToSchema().Encode()))
        {
            return this;
        }

        var version = Math.Max(Version + 1, (ulong)now.UnixMilliseconds);
        ImmutableArray<IndexBuild> current =
            [.. (schema?.Indexes ?? []).Select(index => BuildOf(name.Span, index, version, schema!.HasClientFormat, readsUnits))];
        var ended = Builds.Where(build => build.Phase != IndexPhase.Dropped && !current.Contains(build))
            .Select(static build => build.IsDeclared ? build with { Phase = IndexPhase.Retiring, Problems = [] } : build);
        return this with
        {
            Version = version,
            Declared = version,
            MinVersion = schema?.MinVersion ?? 0,
            Builds = [.. current, .. ended],
            HasClientFormat = schema is { HasClientFormat: true },
            HasClientRecords = schema is not null && (schema.HasClientFormat || HasClientRecords),
        };
    }

    /// <summary>Returns the next version, in which builds have been changed or, for null, removed.</summary>
    public CollectionState Advance(Func<IndexBuild, IndexBuild?> change) =>
        this with { Version = Version + 1, Builds = [.. Builds.Select(change).OfType<IndexBuild>()], Progress = default };

    private IndexBuild BuildOf(ReadOnlySpan<byte> name, IndexDefinition index, ulong version, bool isAdopted, bool readsUnits)
    {
        var old = Builds.FirstOrDefault(build => build.IsDeclared && build.Name == index.Name);
        var definition = IndexBuild.Encode(index);
        if (old is not null && definition.AsSpan().SequenceEqual(IndexBuild.Encode(old.Values.Definition)))
        {
            return old;
        }

        var id = BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(new FieldWriter().Bytes(name).Text(index.Name).Number(version).ToArray()));
        var values = new IndexValues(index, readsUnits && index.Members.Any(static member => member.Kind == ValueKind.Duration));
        return index.IsDropped ? new IndexBuild(0, values, IndexPhase.Dropped) : new IndexBuild(id, values, IndexPhase.Building)
        {
            IsReplacement = isAdopted
                || (old is { Phase: IndexPhase.Ready } or { IsReplacement: true } && old.Values.Definition.Generation == index.Generation),
        };
    }
}
