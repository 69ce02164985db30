using System.Buffers.Binary;

namespace OrleansStore.Consensus.Registers;

/// <summary>
/// One datacenter's state of the register: the current value, and its Paxos state for the next value. This is the only message that datacenters exchange.
/// </summary>
/// <remarks>
/// The encoding is little-endian. The storage layer adds a checksum on disk, and the frame has one on the wire.
/// <code>
/// offset size
///      0    1  format version, 1
///      1    1  1 if a value was accepted, else 0
///      2    8  epoch
///     10   16  promised: round, proposer
///     26       value in force
///              if a value was accepted: ballot of that (16), value
///
/// value:    2  number of acceptors
///           8  each, ascending
///           4  length of the content
///              content
/// </code>
/// </remarks>
/// <param name="Epoch">The current epoch. Paxos instance <c>e</c> runs among the acceptors of the current value and chooses the value of epoch
/// <c>e + 1</c>.</param>
/// <param name="Value">The current value.</param>
/// <param name="Promised">The highest ballot seen in this instance. Lower ballots are no longer accepted.</param>
/// <param name="AcceptedAt">The ballot of <paramref name="Accepted"/>; not above <paramref name="Promised"/>.</param>
/// <param name="Accepted">The value last accepted for the next epoch; null if there is none.</param>
public sealed record RegisterState(Epoch Epoch, RegisterValue Value, Ballot Promised, Ballot AcceptedAt, RegisterValue? Accepted)
{
    /// <summary>The minimum size of an encoded state, in bytes.</summary>
    public const int MinBytes = HeaderBytes + 6 + 8;

    /// <summary>The maximum size of an encoded state, in bytes.</summary>
    public const int MaxBytes = HeaderBytes + BallotBytes + (2 * (6 + (8 * RegisterValue.MaxAcceptors) + RegisterValue.MaxContentBytes));

    private const byte FormatVersion = 1;
    private const int HeaderBytes = 26;
    private const int BallotBytes = 16;

    /// <summary>Creates the state of a datacenter that has learned a value and has not yet promised or accepted anything for the next epoch.</summary>
    public RegisterState(Epoch epoch, RegisterValue value)
        : this(epoch, value, Ballot.None, Ballot.None, null)
    {
    }

    /// <summary>Whether this state is newer than another state of the same datacenter. Epochs, promised ballots and accepted ballots only increase.</summary>
    public bool IsAfter(RegisterState other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return Epoch != other.Epoch ? Epoch > other.Epoch : Promised != other.Promised ? Promised > other.Promised : AcceptedAt > other.AcceptedAt;
    }

    /// <summary>Decodes the bytes returned by <see cref="Encode"/>.</summary>
    /// <exception cref="CorruptionException">The bytes are not a register state in a known format.</exception>
    public static RegisterState Decode(ReadOnlySpan<byte> source)
    {
        if (source.Length < HeaderBytes || source[0] != FormatVersion || source[1] > 1)
        {
            throw new CorruptionException($"{source.Length} bytes are not a register state of format {FormatVersion}.");
        }

        var rest = source[10..];
        var (epoch, promised) = (new Epoch(BinaryPrimitives.ReadUInt64LittleEndian(source[2..])), ReadBallot(ref rest));
        var value = ReadValue(ref rest);
        var (acceptedAt, accepted) = source[1] == 0 ? (Ballot.None, null) : (ReadBallot(ref rest), ReadValue(ref rest));
        return rest.IsEmpty && epoch != Epoch.None && acceptedAt <= promised && (accepted is null || acceptedAt.Round > 0)
            ? new RegisterState(epoch, value, promised, acceptedAt, accepted)
            : throw new CorruptionException(
                $"A register state is not valid: it has epoch {epoch}, promised {promised}, accepted {acceptedAt}, and {rest.Length} extra bytes.");
    }

    /// <summary>Returns the canonical encoding of this state. The caller owns the array.</summary>
    public byte[] Encode()
    {
        var bytes = new byte[HeaderBytes + BytesOf(Value) + (Accepted is null ? 0 : BallotBytes + BytesOf(Accepted))];
        bytes[0] = FormatVersion;
        bytes[1] = Accepted is null ? (byte)0 : (byte)1;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(2), Epoch.Value);
        var rest = bytes.AsSpan(10);
        Write(ref rest, Promised);
        Write(ref rest, Value);
        if (Accepted is not null)
        {
            Write(ref rest, AcceptedAt);
            Write(ref rest, Accepted);
        }

        return bytes;
    }

    private static int BytesOf(RegisterValue value) => 6 + (8 * value.Acceptors.Length) + value.Content.Length;

    private static void Write(ref Span<byte> target, Ballot ballot)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(target, ballot.Round);
        BinaryPrimitives.WriteUInt64LittleEndian(target[8..], ballot.Proposer.Value);
        target = target[BallotBytes..];
    }

    private static void Write(ref Span<byte> target, RegisterValue value)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(target, (ushort)value.Acceptors.Length);
        target = target[2..];
        foreach (var acceptor in value.Acceptors)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(target, acceptor.Value);
            target = target[8..];
        }

        BinaryPrimitives.WriteInt32LittleEndian(target, value.Content.Length);
        value.Content.Span.CopyTo(target[4..]);
        target = target[(4 + value.Content.Length)..];
    }

    private static Ballot ReadBallot(ref ReadOnlySpan<byte> source)
    {
        var bytes = Take(ref source, BallotBytes);
        return new Ballot(BinaryPrimitives.ReadUInt64LittleEndian(bytes), new ReplicaId(BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..])));
    }

    private static RegisterValue ReadValue(ref ReadOnlySpan<byte> source)
    {
        var acceptors = new ReplicaId[BinaryPrimitives.ReadUInt16LittleEndian(Take(ref source, 2))];
        for (var i = 0; i < acceptors.Length; i++)
        {
            acceptors[i] = new ReplicaId(BinaryPrimitives.ReadUInt64LittleEndian(Take(ref source, 8)));
        }

        var content = Take(ref source, BinaryPrimitives.ReadInt32LittleEndian(Take(ref source, 4)));
        try
        {
            return new RegisterValue(acceptors, content.ToArray());
        }
        catch (ArgumentException exception)
        {
            throw new CorruptionException($"A register value is not valid: {exception.Message}", exception);
        }
    }

    private static ReadOnlySpan<byte> Take(ref ReadOnlySpan<byte> source, int count)
    {
        if ((uint)count > (uint)source.Length)
        {
            throw new CorruptionException($"A register state is truncated by {count - source.Length} bytes.");
        }

        var taken = source[..count];
        source = source[count..];
        return taken;
    }
}
