namespace OrleansStore.Service.Access.Tables;

/// <summary>One decoded record of the access table.</summary>
/// <param name="Item">The user, role or credential; null if the record cannot be read.</param>
/// <param name="Digest">The hash of the stored value, by which a load recognizes that it has not changed.</param>
/// <param name="StoredBytes">The size of the stored key and value.</param>
internal sealed record AccessEntry(object? Item, UInt128 Digest, int StoredBytes)
{
    private const int OverheadBytes = 640;

    /// <summary>An estimate of the memory that the record takes with its indexes.</summary>
    public int MemoryBytes => (2 * StoredBytes) + (OverheadBytes * (Item is AccessRole role ? 1 + role.Rules.Length : 1));
}
