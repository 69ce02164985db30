namespace OrleansStore;

/// <summary>The result of a request that wrote a file.</summary>
/// <param name="File">The file as the request left it.</param>
/// <param name="Created">Whether the path had no file before.</param>
/// <param name="Durability">The least number of synced copies of the name and of any block that the request wrote; 0 if unknown.</param>
public sealed record FileWriteResult(StoreFileInfo File, bool Created, int Durability);
