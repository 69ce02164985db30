namespace OrleansStore;

/// <summary>The first byte of a key in <see cref="NamespaceId.Contents"/>. The values are part of the stored format.</summary>
internal enum ContentKind : byte
{
    /// <summary>One block of a content, with the places of its copies.</summary>
    Block = (byte)'b',

    /// <summary>The state of a disk. These records exist only in the default keyspace.</summary>
    Disk = (byte)'d',

    /// <summary>The parts that the commit of an upload chose.</summary>
    Layout = (byte)'l',

    /// <summary>Keeps a content in the trash from being dropped while it is read.</summary>
    Pin = (byte)'n',

    /// <summary>Asks the keeper to drop the parts that a commit did not choose, and answers a repeated commit.</summary>
    Leftover = (byte)'o',

    /// <summary>The latest complete attempt to send one part of an upload.</summary>
    Part = (byte)'p',

    /// <summary>The answer to a request with an idempotency key.</summary>
    Receipt = (byte)'r',

    /// <summary>Owns a content whose name or upload has ended.</summary>
    Trash = (byte)'t',

    /// <summary>Owns a content that is being written.</summary>
    Upload = (byte)'u',
}
