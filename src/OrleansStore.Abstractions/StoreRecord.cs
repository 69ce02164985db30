using System.Text;

namespace OrleansStore;

/// <summary>A record as a reader sees it. Immutable.</summary>
public sealed record StoreRecord
{
    /// <summary>The key.</summary>
    public required StoreKey Key { get; init; }

    /// <summary>The value; empty if the reader did not request values.</summary>
    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>The length of the value in bytes, whether or not <see cref="Value"/> holds it.</summary>
    public required int ValueBytes { get; init; }

    /// <summary>The content type; the empty text for none.</summary>
    public string ContentType { get; init; } = string.Empty;

    /// <summary>The revision that created the record. A put that replaces the record keeps it.</summary>
    public required Revision CreateRevision { get; init; }

    /// <summary>The revision that last changed the record: its ETag.</summary>
    public required Revision ModifyRevision { get; init; }

    /// <summary>The number of puts since the record was created, starting at 1.</summary>
    public required ulong Version { get; init; }

    /// <summary>When the record expires; null if it has no expiry.</summary>
    public WallTime? ExpiresAt { get; init; }

    /// <summary>The lease or intent it belongs to; null for none.</summary>
    public RecordOwner? Owner { get; init; }

    /// <summary>Opaque bits that a put stores with the record. The store does not interpret them.</summary>
    public uint Flags { get; init; }

    /// <summary>The high half of <see cref="WideFlags"/>. Only an ordered transaction writes it.</summary>
    internal uint UpperFlags { get; init; }

    /// <summary>The 64-bit flags that Consul clients see. <see cref="Flags"/> is their low half.</summary>
    internal ulong WideFlags => ((ulong)UpperFlags << 32) | Flags;

    /// <summary>How often the record has been given a new lease by a put with <see cref="PutOptions.CountNewLease"/>.</summary>
    internal ulong LockIndex { get; init; }

    /// <summary>Decodes the value as UTF-8. Invalid bytes become U+FFFD.</summary>
    public string GetText() => Encoding.UTF8.GetString(Value.Span);
}
