namespace OrleansStore.S3.Authentication;

/// <summary>The S3 key in the settings of a process. It has all rights in its keyspace, and works without a majority.</summary>
/// <param name="Id">The access key id.</param>
/// <param name="Secret">The secret access key.</param>
/// <param name="Keyspace">The keyspace whose files it sees.</param>
internal sealed record S3RootKey(string Id, string Secret, string Keyspace)
{
    /// <summary>Returns the id. The text of a record would include the secret.</summary>
    public override string ToString() => Id;
}
