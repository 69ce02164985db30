namespace OrleansStore;

/// <content>Steps on documents and jobs.</content>
public sealed partial class Operation
{
    /// <summary>What the key stands for.</summary>
    internal StepRole Role { get; private set; }

    /// <summary>Creates a step that applies a JSON Merge Patch (RFC 7396) to an existing document.</summary>
    /// <param name="document">The key that <see cref="Indexes.DocumentIds.KeyOf"/> returns for its id.</param>
    /// <param name="patch">A JSON object. The bytes are not copied.</param>
    internal static Operation Patch(StoreKey document, ReadOnlyMemory<byte> patch) => Put(document, patch, "application/json").As(StepRole.Patch);

    /// <summary>Returns a copy of a get, put or delete that names a document by the key that <see cref="Indexes.DocumentIds.KeyOf"/> returns.</summary>
    internal Operation ById() => As(StepRole.Document);

    /// <summary>Returns a copy with another role.</summary>
    internal Operation As(StepRole role)
    {
        var marked = (Operation)MemberwiseClone();
        marked.Role = role;
        return marked;
    }
}
