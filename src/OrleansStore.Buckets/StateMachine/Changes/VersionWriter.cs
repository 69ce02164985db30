using System.Text;
using OrleansStore.Buckets.Files;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine.Changes;

/// <summary>Changes the names of files and keeps their old versions. infra/docs/design/file-versions.md explains the rules.</summary>
/// <remarks>
/// Invariants: the name is the newest version of its path; without a name, the newest version is a delete marker; a path has at most one null version.
/// No change here can fail, because a prepared transaction must commit whatever rule has arrived since its vote.
/// </remarks>
internal sealed class VersionWriter(BucketSettings settings, ChangeJournal journal, RecordTable records, RecordWriter writer)
{
    public OperationOutcome Put(Operation put)
    {
        var exists = records.Reader.TryGet(put.Key, out var previous);
        if (put.HandsOver)
        {
            return writer.PutOne(exists ? KeepCompliance(previous, put) : put);
        }

        if (BucketMarker.IsKey(put.Key))
        {
            return writer.PutOne(MarkerRule.Replace(previous, put));
        }

        var (rule, requested) = (settings.Policy.Versions.OfFile(put.Key.Bytes.Span), FileRecordLayout.StampOf(put.Value.Span));
        if (rule is null && requested is null && !IsStamped(previous))
        {
            return writer.PutOne(put);
        }

        var stamp = rule?.Stamp(requested, journal.Time) ?? requested ?? new() { IsNull = true };
        stamp = stamp with { Number = VersionId.OfFile(journal.BeginChange()), IsNull = stamp.IsNull && TryFreeNullId(put.Key.Bytes) };
        var stamped = WithStamp(put, stamp);
        return writer.PutOne(TryKeep(previous, stamp.IsNull) ? stamped.HandingOver() : stamped);
    }

    /// <summary>Deletes a name or one version. A version that is protected stays, and counts as missing.</summary>
    public OperationOutcome Delete(StoreKey key, Operation? step)
    {
        if (key.Namespace == NamespaceId.Versions)
        {
            return DeleteVersion(VersionKeys.PathOf(key.Bytes), VersionKeys.IdOf(key.Bytes.Span));
        }

        if (records.Reader.TryGet(key, out var name))
        {
            Remove(name, ChangeKind.Delete, step);
            return OperationOutcome.Deleted;
        }

        if (settings.Policy.Versions.OfFile(key.Bytes.Span) is { } rule)
        {
            AddMarker(key.Bytes, rule.IsSuspended && TryFreeNullId(key.Bytes));
        }

        return OperationOutcome.Missing;
    }

    /// <summary>Ends a name.</summary>
    public void Remove(PackedRecord name, ChangeKind kind, Operation? step)
    {
        var rule = settings.Policy.Versions.OfFile(name.Key.Span);
        if (rule is null && !IsStamped(name))
        {
            writer.RemoveOne(name, kind, step);
            if (MarkerRule.RemainderOf(name, settings.Policy.Versions) is { } remainder)
            {
                writer.PutOne(remainder);
            }

            return;
        }

        // Without a rule, as during a restore, a numbered file must not take the place of the null version.
        var isNull = (rule?.IsSuspended ?? VersionReader.StampOf(name).IsNull) && TryFreeNullId(name.Key);

        // A move that was planned before the rule arrived has given the content to another name.
        var isKept = step is not { HandsOver: true } && TryKeep(name, isNull);
        writer.RemoveOne(name, kind, isKept ? HandOver(name) : step);
        AddMarker(name.Key, isNull);
    }

    private static bool IsStamped(PackedRecord name) => name.IsValid && FileRecordLayout.StampOf(name.Value.Span) is not null;

    private static Operation HandOver(PackedRecord record) => Operation.Delete(new StoreKey(record.Namespace, record.Key)).HandingOver();

    private static Operation WithStamp(Operation put, VersionStamp stamp) =>
        Operation.Put(put.Key, FileRecordLayout.WithStamp(put.Value.Span, stamp), put.ContentType, put.Expiry, put.Owner);

    // The router has checked the change by its own clock, which may be ahead.
    private Operation KeepCompliance(PackedRecord previous, Operation update) =>
        (VersionReader.StampOf(previous), FileRecordLayout.StampOf(update.Value.Span)) is (var former, { } next)
        && former.IsWeakenedBy(next, journal.Time, bypassesGovernance: true)
            ? WithStamp(update, next with { Mode = former.Mode, RetainUntil = former.RetainUntil }).HandingOver()
            : update;

    private OperationOutcome DeleteVersion(ReadOnlyMemory<byte> path, VersionId id)
    {
        // Only the router knows whether the caller may bypass governance.
        var version = records.Reader.FindVersion(path, id);
        if (!version.IsValid || VersionReader.StampOf(version).IsProtected(journal.Time, bypassesGovernance: true))
        {
            return OperationOutcome.Missing;
        }

        Drop(version, step: null);
        if (records.Reader.FindVersion(path, VersionId.Newest) is { IsValid: true } newest && newest.Namespace == NamespaceId.Versions
            && !VersionReader.StampOf(newest).Number.IsMarker)
        {
            Drop(newest, HandOver(newest));
            writer.PutOne(Operation.Put(new StoreKey(NamespaceId.Files, path), newest.Value, Encoding.ASCII.GetString(newest.ContentType), Expiry.Permanent));
        }

        return OperationOutcome.Deleted;
    }

    /// <summary>Prepares for a new null version by deleting an old one. Returns false if the present null version is protected.</summary>
    private bool TryFreeNullId(ReadOnlyMemory<byte> path)
    {
        var former = records.Reader.FindVersion(path, VersionId.Null);
        if (former.IsValid && VersionReader.StampOf(former).IsProtected(journal.Time, bypassesGovernance: false))
        {
            return false;
        }

        if (former.IsValid && former.Namespace == NamespaceId.Versions)
        {
            Drop(former, step: null);
        }

        return true;
    }

    /// <summary>Stores a name as an old version, unless both it and its successor are the null version.</summary>
    private bool TryKeep(PackedRecord name, bool isSuccessorNull)
    {
        if (!name.IsValid || (isSuccessorNull && VersionReader.StampOf(name).IsNull))
        {
            return false;
        }

        Add(name.Key, VersionReader.StampOf(name), name.Value.Span, Encoding.ASCII.GetString(name.ContentType));
        return true;
    }

    private void AddMarker(ReadOnlyMemory<byte> path, bool isNull)
    {
        var marker = new StoreFileInfo { Path = "", Size = 0, Modified = DateTimeOffset.FromUnixTimeMilliseconds(journal.Time.UnixMilliseconds) };
        Add(path, new() { Number = VersionId.OfMarker(journal.BeginChange()), IsNull = isNull }, FileRecordLayout.Encode(marker, []), contentType: null);
    }

    private void Add(ReadOnlyMemory<byte> path, VersionStamp stamp, ReadOnlySpan<byte> value, string? contentType)
    {
        var key = VersionKeys.Of(path, stamp.Number);
        writer.PutOne(Operation.Put(key, FileRecordLayout.WithStamp(value, stamp), contentType, Expiry.Permanent));
        if (stamp.IsNull)
        {
            writer.PutOne(Operation.Put(VersionKeys.Of(path, VersionId.Null), key.Bytes[path.Length..], expiry: Expiry.Permanent));
        }
    }

    private void Drop(PackedRecord version, Operation? step)
    {
        writer.RemoveOne(version, ChangeKind.Delete, step);
        if (VersionReader.StampOf(version).IsNull && records.Reader.TryGet(VersionKeys.Of(VersionKeys.PathOf(version.Key), VersionId.Null), out var pointer))
        {
            writer.RemoveOne(pointer, ChangeKind.Delete);
        }
    }
}
