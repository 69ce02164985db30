namespace OrleansStore.Tables;

/// <summary>Returns the parts of an entry's value that have at least a number of bytes, in ascending order.</summary>
internal delegate ValuePart[] PartFinder(TableChange change, int minBytes);

/// <summary>A large part of an entry's value, which the tables store apart from the entry. Readers always get the whole value.</summary>
/// <remarks>The <i>origin</i> of a part is the entry whose value ends with it. Parts with the same origin, length and checksum can share one copy.</remarks>
/// <param name="Offset">The position of the part in the value.</param>
/// <param name="Length">Its length.</param>
/// <param name="Origin">The key of the origin, followed by the bytes of its value that precede the part. It is empty if no other entry has the part.</param>
/// <param name="OriginKeyBytes">The length of that key.</param>
/// <param name="MayBeStored">Whether the origin may be in the basis of the flush.</param>
internal readonly record struct ValuePart(int Offset, int Length, byte[] Origin, int OriginKeyBytes, bool MayBeStored);
