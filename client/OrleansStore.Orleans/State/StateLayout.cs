using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.State;

/// <summary>The keys and content types of one storage provider's records. <c>ostore import --from-adonet</c> compiles this file too.</summary>
internal sealed class StateLayout(string serviceId, string provider)
{
    /// <summary>Marks a record that holds the state itself.</summary>
    public const string InlineContentType = "application/vnd.orleansstore.grain-state";

    /// <summary>Marks a record whose state is in a file.</summary>
    public const string FileContentType = "application/vnd.orleansstore.grain-state-file";

    /// <summary>The metadata of such a file that equals the value of its record.</summary>
    public const string FileIdName = "state-id";

    /// <summary>The value of <see cref="ImportMarker"/> once all rows are in the store.</summary>
    public const string ImportComplete = "complete";

    /// <summary>The start of all keys of the provider.</summary>
    public string Prefix { get; } = $"orleans/state/{KeySegment.Of(serviceId)}/{KeySegment.Of(provider)}/";

    /// <summary>The record that exists if rows of the ADO.NET provider were imported. No grain type has this segment.</summary>
    public string ImportMarker => Prefix + "~adonet";

    /// <summary>Returns the key of an imported row, from the columns that identify it in the table <c>OrleansStorage</c>.</summary>
    public string ImportedKey(string stateName, long n0, long n1, string? extension) =>
        $"{ImportMarker}/{KeySegment.Of(stateName)}/{n0:x}-{n1:x}{(extension is null ? "" : "/" + KeySegment.Of(extension))}";
}
