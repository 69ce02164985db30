using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Folders;

/// <summary>The record of the damage of one backup.</summary>
/// <remarks>
/// The object has a line of fields, such as <c>run=ID rewritten=yes keyspaces=a,b</c>, and then the message. A marker of release 0.7 or earlier has only the
/// message, and those releases take the facts from its words.
/// </remarks>
/// <param name="Message">The error, for the operator.</param>
/// <param name="Run">The run that wrote the oldest lost object; null if no chunk or blob is known to be lost.</param>
internal sealed record DamageMarker(string Message, BackupId? Run)
{
    // Released servers look for exactly this text at the end of a marker.
    private const string ReleasedEnding = "The next backup writes them again.";
    private const string FirstField = "run=";

    // The marker must fit into one small read.
    private const int MaxKeyspaces = 16;

    /// <summary>Whether all lost objects are known, so that the next backup writes them again and need not be a full one.</summary>
    public bool IsRewritten { get; init; }

    /// <summary>The keyspaces in which damage was found; null if it may concern all.</summary>
    public IReadOnlyList<string>? Keyspaces { get; init; }

    /// <summary>Describes the damage that a read has found.</summary>
    public static DamageMarker Of(StoreException damage, string? keyspace) =>
        new(damage.Message, damage.InnerException is DamagedObjectException lost ? ObjectFiles.ParseName(lost.Name)?.Run : null)
        {
            Keyspaces = keyspace is null ? null : [keyspace],
        };

    /// <summary>Returns null if the backup has no marker. One that cannot be read stands for unknown damage.</summary>
    public static async Task<DamageMarker?> ReadAsync(StoreFolder folder, BackupId id, CancellationToken cancellationToken)
    {
        try
        {
            return await folder.ReadTextAsync($"{Area.Damaged}/{id}", cancellationToken) is { } text ? Parse(text) : null;
        }
        catch (StoreException unreadable) when (StoreFolder.IsUnusable(unreadable))
        {
            // A service can also refuse the read of an object that does not exist.
            return (await folder.ListIdsAsync(Area.Damaged, cancellationToken)).Contains(id) ? new DamageMarker(unreadable.Message, Run: null) : null;
        }
    }

    public static DamageMarker Parse(string text)
    {
        if (text.Split('\n', 2) is not [var line, var message] || !line.StartsWith(FirstField, StringComparison.Ordinal))
        {
            var run = FindObject(text) is { } name ? ObjectFiles.ParseName(name)?.Run : null;
            return new(text, run) { IsRewritten = text.EndsWith(ReleasedEnding, StringComparison.Ordinal) };
        }

        var fields = line.Split(' ').Select(static field => field.Split('=', 2)).ToLookup(static field => field[0], static field => field[^1]);
        return new(message, BackupId.TryParse(fields["run"].First(), out var id) ? id : null)
        {
            IsRewritten = fields["rewritten"].Contains("yes"),
            Keyspaces = fields["keyspaces"].FirstOrDefault()?.Split(','),
        };
    }

    /// <summary>Returns the keyspaces that may need the object that a message names; null if it names none. A manifest does not list the blobs.</summary>
    public static List<string>? FindKeyspaces(string message, BackupManifest manifest)
    {
        return FindObject(message) is { } name && manifest.Keyspaces.Where(each => MayNeed(each, name)).ToList() is [_, ..] found
            ? found.ConvertAll(static each => each.Name)
            : null;

        static bool MayNeed(BackupKeyspace keyspace, string name) => keyspace.Buckets.SelectMany(static bucket => bucket.AllChunks).Any(chunk =>
            name.StartsWith(Area.Blobs, StringComparison.Ordinal) ? chunk.Blobs.Count > 0 : ObjectFiles.NameOf(Area.Chunks, chunk.Object) == name);
    }

    /// <summary>Stores the marker. The keyspaces of an earlier one stay in it.</summary>
    public async Task WriteAsync(StoreFolder folder, BackupId id, CancellationToken cancellationToken)
    {
        var earlier = await ReadAsync(folder, id, cancellationToken) is { } found ? found.Keyspaces : [];
        var keyspaces = earlier is null ? null : Keyspaces?.Union(earlier).ToList();
        var fields = $"{FirstField}{Run?.ToString() ?? "none"} rewritten={(IsRewritten ? "yes" : "no")}"
            + (keyspaces is { Count: > 0 and <= MaxKeyspaces } ? $" keyspaces={string.Join(',', keyspaces)}" : null);
        await folder.WriteTextAsync($"{Area.Damaged}/{id}", $"{fields}\n{Message}{(IsRewritten ? $" {ReleasedEnding}" : null)}", cancellationToken);
    }

    // If a chunk or a blob is damaged, one word of the message ends with the name of that object.
    private static string? FindObject(string message) => message.Split(' ').Select(static word => string.Join('/', word.Split('/').TakeLast(3)))
        .FirstOrDefault(static name => ObjectFiles.ParseName(name) is not null);
}
