using System.Text;

namespace OrleansStore.Client;

/// <summary>A record as every client transport returns it. Immutable. The receiver owns the bytes.</summary>
/// <param name="Key">The key, relative to the namespace of the view that read it.</param>
/// <param name="Revision">The revision that last changed the record. Pass it to <see cref="WriteCondition.RevisionIs"/>.</param>
/// <param name="Value">The value; empty if a scan asked for none.</param>
/// <param name="ValueBytes">The length of the value in bytes, whether or not <see cref="Value"/> holds it.</param>
/// <param name="ContentType">The content type; <see cref="DefaultContentType"/> if the put specified none.</param>
public sealed record StoreItem(StoreKey Key, Revision Revision, ReadOnlyMemory<byte> Value, int ValueBytes, string ContentType)
{
    /// <summary>The content type of a record that was put without one.</summary>
    public const string DefaultContentType = "application/octet-stream";

    private readonly uint _upperFlags;

    /// <summary>When the record expires; null if it has no expiry.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The lease that the record is attached to; null for none. The record is deleted when the lease ends.</summary>
    public LeaseId? Lease { get; init; }

    /// <summary>The flags that the record was written with. The store does not interpret them.</summary>
    public uint Flags { get; init; }

    /// <summary>The 64-bit flags of a Consul record. Only scans and transactions over HTTP return the upper half.</summary>
    internal ulong WideFlags
    {
        get => ((ulong)_upperFlags << 32) | Flags;
        init => (_upperFlags, Flags) = ((uint)(value >> 32), unchecked((uint)value));
    }

    /// <summary>Decodes the value as UTF-8. Invalid bytes become U+FFFD.</summary>
    public string GetText() => Encoding.UTF8.GetString(Value.Span);

    /// <summary>Returns the key, revision and length. The value is omitted to keep it out of logs.</summary>
    public override string ToString() => $"{Key} revision {Revision}, {ValueBytes} bytes";
}
