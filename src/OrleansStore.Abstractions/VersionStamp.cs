using System.Buffers.Binary;

namespace OrleansStore;

/// <summary>Identifies a version of a file in a versioned directory, and says what protects it. It ends the header of the file's record.</summary>
/// <remarks>It is stored as the number (8 bytes), the flags (1), the retention mode (1) and the end of the retention (8).</remarks>
internal readonly record struct VersionStamp
{
    public const int Bytes = 18;

    private const int NullFlag = 1;
    private const int HoldFlag = 2;
    private const int LatestFlag = 4;

    /// <summary>Orders the versions of a path. It is <see cref="VersionId.Null"/> until the bucket has applied the write.</summary>
    public VersionId Number { get; init; }

    /// <summary>Whether it was written while versioning was off or suspended. A path has at most one such version.</summary>
    public bool IsNull { get; init; }

    /// <summary>Whether the path has no newer version. Reads of versions set this, and it is never stored.</summary>
    public bool IsLatest { get; init; }

    public bool HasLegalHold { get; init; }

    public RetentionMode Mode { get; init; }

    public WallTime RetainUntil { get; init; }

    /// <summary>The id that S3 clients see.</summary>
    public VersionId Id => IsNull ? VersionId.Null : Number;

    /// <summary>Completes the stamp of a file that was written at a revision. A file without one is the null version.</summary>
    public static VersionStamp Of(VersionStamp? stamp, Revision revision) =>
        stamp is { Number.Value: > 0 } stored ? stored : (stamp ?? new() { IsNull = true }) with { Number = VersionId.OfFile(revision) };

    public static VersionStamp Read(ReadOnlySpan<byte> bytes) => new()
    {
        Number = new(BinaryPrimitives.ReadUInt64LittleEndian(bytes)),
        IsNull = (bytes[8] & NullFlag) != 0,
        HasLegalHold = (bytes[8] & HoldFlag) != 0,
        IsLatest = (bytes[8] & LatestFlag) != 0,
        Mode = (RetentionMode)bytes[9],
        RetainUntil = new(BinaryPrimitives.ReadInt64LittleEndian(bytes[10..])),
    };

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, Number.Value);
        bytes[8] = (byte)((IsNull ? NullFlag : 0) | (HasLegalHold ? HoldFlag : 0) | (IsLatest ? LatestFlag : 0));
        bytes[9] = (byte)Mode;
        BinaryPrimitives.WriteInt64LittleEndian(bytes[10..], RetainUntil.UnixMilliseconds);
    }

    /// <summary>Whether the version must not be deleted.</summary>
    /// <param name="now">The present time.</param>
    /// <param name="bypassesGovernance">Whether only the mode <see cref="RetentionMode.Compliance"/> and a hold count.</param>
    public bool IsProtected(WallTime now, bool bypassesGovernance) => HasLegalHold || IsRetained(now, bypassesGovernance);

    /// <summary>Whether another stamp would shorten a retention that is in force, or change its mode.</summary>
    public bool IsWeakenedBy(VersionStamp next, WallTime now, bool bypassesGovernance) =>
        IsRetained(now, bypassesGovernance) && (next.Mode != Mode || next.RetainUntil < RetainUntil);

    private bool IsRetained(WallTime now, bool bypassesGovernance) =>
        now < RetainUntil && (Mode == RetentionMode.Compliance || (Mode == RetentionMode.Governance && !bypassesGovernance));
}
