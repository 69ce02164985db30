using System.Buffers.Binary;
using System.Collections.Immutable;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Silos;

/// <summary>The status of a datacenter's replicas, as one silo reports it to another.</summary>
/// <remarks>
/// <code>
/// little-endian; a format version, and then for each replica
/// offset size
///      0    8  bucket, packed
///      8    1  flags: 1 it may be in the memory of the silo, 2 it is settled
///              the upper six bits, which readers may ignore: 0 if it is not loaded, or else 1 + the entries in memory after the commit, at most 63
///      9    1  state: 1 leader, 2 follower, 3 candidate, 4 hibernated, 5 failed
///     10    2  datacenter that leads, 0 for none
///     12    8  term
///     20    8  commit
///     28    8  applied
///     36    8  voters, as <see cref="SeenReplica.Voters"/>: only in format 2, which is written once the topology has changed
/// </code>
/// </remarks>
public static class ReplicaReport
{
    private const byte FormatVersion = 1;
    private const byte VotersVersion = 2;
    private const int ReplicaBytes = 36;
    private const int VotersBytes = 8;
    private const byte HereFlag = 1;
    private const byte SettledFlag = 2;
    private const int TailShift = 2;
    private const int MaxTail = byte.MaxValue >> TailShift;

    private static readonly ImmutableArray<string> States = ["leader", "follower", "candidate", "hibernated", "failed"];

    /// <summary>Writes a report.</summary>
    /// <param name="replicas">The result of <see cref="BucketSilo.ListReplicas"/>.</param>
    public static byte[] Encode(IEnumerable<SeenReplica> replicas)
    {
        ArgumentNullException.ThrowIfNull(replicas);
        SeenReplica[] all = [.. replicas];
        var hasVoters = Array.Exists(all, static replica => replica.Voters != 0);
        using var stream = new MemoryStream();
        stream.WriteByte(hasVoters ? VotersVersion : FormatVersion);
        Span<byte> bytes = stackalloc byte[ReplicaBytes + (hasVoters ? VotersBytes : 0)];
        foreach (var replica in all)
        {
            var (bucket, isHere, isSettled, status) = replica;
            BinaryPrimitives.WriteUInt64LittleEndian(bytes, bucket.Packed);
            bytes[8] = (byte)((isHere ? HereFlag : 0) | (isSettled ? SettledFlag : 0) | (EncodeTail(replica) << TailShift));
            bytes[9] = (byte)(States.IndexOf(status.State) + 1);
            BinaryPrimitives.WriteUInt16LittleEndian(bytes[10..], status.Leader.Value);
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[12..], status.Term.Value);
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[20..], status.Commit.Value);
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[28..], status.Applied.Value);
            if (hasVoters)
            {
                BinaryPrimitives.WriteUInt64LittleEndian(bytes[ReplicaBytes..], replica.Voters);
            }

            stream.Write(bytes);
        }

        return stream.ToArray();
    }

    /// <summary>Reads a report.</summary>
    /// <exception cref="CorruptionException">The bytes are not a valid report.</exception>
    internal static ImmutableArray<SeenReplica> Decode(ReadOnlySpan<byte> bytes)
    {
        var replicaBytes = ReplicaBytes + (!bytes.IsEmpty && bytes[0] == VotersVersion ? VotersBytes : 0);
        if (bytes.IsEmpty || bytes[0] is not (FormatVersion or VotersVersion) || (bytes.Length - 1) % replicaBytes != 0)
        {
            throw new CorruptionException($"The replica report from another silo ({bytes.Length} bytes) has an invalid version or length.");
        }

        var replicas = ImmutableArray.CreateBuilder<SeenReplica>(bytes.Length / replicaBytes);
        for (var rest = bytes[1..]; !rest.IsEmpty; rest = rest[replicaBytes..])
        {
            replicas.Add(DecodeReplica(rest) with
            {
                Voters = replicaBytes == ReplicaBytes ? 0 : BinaryPrimitives.ReadUInt64LittleEndian(rest[ReplicaBytes..])
            });
        }

        return replicas.ToImmutable();
    }

    // A longer tail is reported as shorter than it is. At worst, a backup then has to look for another cut.
    private static int EncodeTail(in SeenReplica replica) => replica.LastInMemory == LogIndex.None || replica.LastInMemory < replica.Status.Commit
        ? 0
        : (int)Math.Min(1 + replica.LastInMemory.Value - replica.Status.Commit.Value, MaxTail);

    private static SeenReplica DecodeReplica(ReadOnlySpan<byte> bytes)
    {
        if (!BucketId.TryUnpack(BinaryPrimitives.ReadUInt64LittleEndian(bytes), out var bucket) || bytes[9] < 1 || bytes[9] > States.Length)
        {
            throw new CorruptionException("The replica report from another silo has an invalid bucket id or state.");
        }

        var status = new LocalReplicaStatus(
            new DatacenterId(BinaryPrimitives.ReadUInt16LittleEndian(bytes[10..])),
            new Term(BinaryPrimitives.ReadUInt64LittleEndian(bytes[12..])),
            new LogIndex(BinaryPrimitives.ReadUInt64LittleEndian(bytes[20..])),
            new LogIndex(BinaryPrimitives.ReadUInt64LittleEndian(bytes[28..])),
            States[bytes[9] - 1]);
        var tail = (uint)bytes[8] >> TailShift;
        return new SeenReplica(bucket, (bytes[8] & HereFlag) != 0, (bytes[8] & SettledFlag) != 0, status)
        {
            LastInMemory = tail == 0 ? LogIndex.None : new LogIndex(status.Commit.Value + tail - 1),
        };
    }
}
