namespace OrleansStore.Files.Copies;

/// <summary>The keyspace and content to which a block belongs. With a copy id, it names a file on a disk.</summary>
internal readonly record struct BlockHome(KeyspaceId Keyspace, ContentId Content);
