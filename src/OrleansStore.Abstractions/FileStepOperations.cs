using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;

namespace OrleansStore;

/// <summary>Carries the steps on files inside a <see cref="Transaction"/>, from the caller to the front that plans them. Buckets never see them.</summary>
/// <remarks>
/// A delete is a delete of the name. A move is a put of the target's name, whose value is the source path. A commit is a put in
/// <see cref="NamespaceId.Contents"/> whose key is the upload id. Its value has the checksum of the file and, if it chooses parts, a byte 1 followed by
/// the number (4 bytes) and the checksum of each. A checksum is one byte that says whether it is given, and 4 bytes. Numbers are little-endian.
/// </remarks>
internal static class FileStepOperations
{
    private const int ChecksumBytes = 1 + sizeof(uint);
    private const int PartBytes = sizeof(int) + ChecksumBytes;

    /// <summary>Returns the operation that stands for a step.</summary>
    /// <exception cref="StoreException">A path or the upload id is invalid.</exception>
    public static Operation ToOperation(this FileStep step) => step switch
    {
        FileStep.Delete delete => Operation.Delete(FileLimits.KeyOf(delete.Path)),
        FileStep.Move move => Operation.Put(FileLimits.KeyOf(move.Target), FileLimits.KeyOf(move.Source).Bytes),
        FileStep.Commit commit => Operation.Put(KeyOf(commit.Upload), Encode(commit), contentType: null, commit.Expiry, commit.Lease?.Owner),
        _ => ((FileStep.OnRecords)step).Operation,
    };

    /// <summary>Returns the step that an operation stands for.</summary>
    /// <exception cref="StoreException">The operation has a key of the file system, but is not a step on a file.</exception>
    public static FileStep ToStep(this Operation operation) => operation switch
    {
        { Key.Namespace.BelongsToFiles: false } => new FileStep.OnRecords(operation),
        { Keyspace: not null } => throw new StoreException(ErrorCode.BadRequest, "A transaction can change only the files of its own keyspace."),
        { Kind: OperationKind.Put } when operation.Key.Namespace == NamespaceId.Contents => DecodeCommit(operation),
        { Kind: OperationKind.Put } => new FileStep.Move(Encoding.UTF8.GetString(operation.Value.Span), operation.Key.GetText()),
        { Kind: OperationKind.Delete } when operation.Key.Namespace == NamespaceId.Files => new FileStep.Delete(operation.Key.GetText()),
        _ => throw Malformed(),
    };

    private static StoreKey KeyOf(string upload) => ContentId.TryParse(upload, out var content)
        ? new StoreKey(NamespaceId.Contents, Encoding.ASCII.GetBytes(content.ToString()))
        : throw new StoreException(ErrorCode.BadRequest, "The upload id is invalid. Use the 32 hexadecimal digits that were returned when it began.");

    private static byte[] Encode(FileStep.Commit commit)
    {
        var value = new byte[ChecksumBytes + (commit.Parts is { } chosen ? 1 + (chosen.Length * PartBytes) : 0)];
        WriteChecksum(value, commit.Crc32C);
        if (commit.Parts is { } parts)
        {
            value[ChecksumBytes] = 1;
            for (var i = 0; i < parts.Length; i++)
            {
                var part = value.AsSpan(ChecksumBytes + 1 + (i * PartBytes));
                BinaryPrimitives.WriteInt32LittleEndian(part, parts[i].Number);
                WriteChecksum(part[sizeof(int)..], parts[i].Crc32C);
            }
        }

        return value;
    }

    private static FileStep.Commit DecodeCommit(Operation operation)
    {
        var value = operation.Value.Span;
        var hasParts = value.Length > ChecksumBytes;
        if (value.Length < ChecksumBytes || (hasParts && (value.Length - ChecksumBytes - 1) % PartBytes != 0))
        {
            throw Malformed();
        }

        var parts = ImmutableArray.CreateBuilder<(int Number, uint? Crc32C)>();
        for (var at = ChecksumBytes + 1; at < value.Length; at += PartBytes)
        {
            parts.Add((BinaryPrimitives.ReadInt32LittleEndian(value[at..]), ReadChecksum(value[(at + sizeof(int))..])));
        }

        var lease = operation.Owner is { Kind: RecordOwnerKind.Lease } owner ? new LeaseId(owner.Id) : default(LeaseId?);
        return new(operation.Key.GetText(), hasParts ? parts.DrainToImmutable() : null, ReadChecksum(value), operation.Expiry, lease);
    }

    private static void WriteChecksum(Span<byte> destination, uint? checksum)
    {
        destination[0] = checksum is null ? (byte)0 : (byte)1;
        BinaryPrimitives.WriteUInt32LittleEndian(destination[1..], checksum ?? 0);
    }

    private static uint? ReadChecksum(ReadOnlySpan<byte> source) => source[0] == 0 ? null : BinaryPrimitives.ReadUInt32LittleEndian(source[1..]);

    private static StoreException Malformed() => new(ErrorCode.BadRequest, "A transaction can only commit, move and delete files.");
}
