namespace OrleansStore.Client;

/// <summary>One change of one file. A move is the deletion of its source and a put of its target.</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="Path">The path.</param>
/// <param name="Revision">The revision of the change.</param>
/// <param name="File">The file after the change; null if it was removed.</param>
public sealed record FileChange(RecordChangeKind Kind, string Path, Revision Revision, StoreFileInfo? File);
