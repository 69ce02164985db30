using System.Text;
using OrleansStore.Buckets.Files;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine.Changes;

/// <summary>Changes the names of files and keeps their old versions. infra/docs/design/files.md explains the rules.</summary>
/// <remarks>
/// Invariants: the name is the newest version of its path; without a name, the newest version is a delete marker; a path has at most one null version.
/// No change here can fail, because a prepared transaction must commit whatever rule has arrived since its vote.
/// </remarks>
internal sealed class VersionWriter(BucketSettings settings, ChangeJournal journal, RecordTable records, StepEffects effects, RecordWriter writer)
{
    private bool KeepsNotes => settings.FeatureLevel >= FeatureLevels.Hardening;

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

        if (!effects.AddsVersion(put, previous))
        {
            return writer.PutOne(put);
        }

        var requested = FileRecordLayout.StampOf(put.Value.Span);
        var stamp = effects.RuleOf(put.Key.Bytes.Span)?.Stamp(requested, journal.Time) ?? requested ?? new() { IsNull = true };
        stamp = stamp with { Number = VersionId.OfFile(journal.BeginChange()), IsNull = stamp.IsNull && TryFreeNullId(put.Key.Bytes) };
        var stamped = WithStamp(put, AfterNewest(put.Key.Bytes, put.Value), stamp);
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

        if (effects.MarksMissing(step) && effects.RuleOf(key.Bytes.Span) is { } rule)
        {
            AddMarker(key.Bytes, rule.IsSuspended && TryFreeNullId(key.Bytes));
        }

        return OperationOutcome.Missing;
    }

    /// <summary>Ends a name.</summary>
    public void Remove(PackedRecord name, ChangeKind kind, Operation? step)
    {
        var rule = effects.RuleOf(name.Key.Span);
        if (rule is null && !StepEffects.IsStamped(name))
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

    private static Operation HandOver(PackedRecord record) => Operation.Delete(new StoreKey(record.Namespace, record.Key)).HandingOver();

    private static Operation WithStamp(Operation put, ReadOnlyMemory<byte> value, VersionStamp stamp) =>
        Operation.Put(put.Key, FileRecordLayout.WithStamp(value.Span, stamp), put.ContentType, put.Expiry, put.Owner);

    private ReadOnlyMemory<byte> AfterNewest(ReadOnlyMemory<byte> path, ReadOnlyMemory<byte> value) =>
        KeepsNotes ? VersionNotes.OfNew(value, records.Reader.FindVersion(path, VersionId.Newest)) : value;

    // The router has checked the change by its own clock, which may be ahead.
    private Operation KeepCompliance(PackedRecord previous, Operation update) =>
        (VersionReader.StampOf(previous), FileRecordLayout.StampOf(update.Value.Span)) is (var former, { } next)
        && former.IsWeakenedBy(next, journal.Time, bypassesGovernance: true)
            ? WithStamp(update, update.Value, next with { Mode = former.Mode, RetainUntil = former.RetainUntil }).HandingOver()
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

        Add(name.Key, VersionReader.StampOf(name), KeepsNotes ? VersionNotes.OfEnded(name) : name.Value, name);
        return true;
    }

    private void AddMarker(ReadOnlyMemory<byte> path, bool isNull)
    {
        var marker = new StoreFileInfo { Path = "", Size = 0, Modified = DateTimeOffset.FromUnixTimeMilliseconds(journal.Time.UnixMilliseconds) };
        var stamp = new VersionStamp { Number = VersionId.OfMarker(journal.BeginChange()), IsNull = isNull };
        Add(path, stamp, AfterNewest(path, FileRecordLayout.Encode(marker, [])), name: default);
    }

    private void Add(ReadOnlyMemory<byte> path, VersionStamp stamp, ReadOnlyMemory<byte> value, PackedRecord name)
    {
        var (key, contentType) = (VersionKeys.Of(path, stamp.Number), name.IsValid ? Encoding.ASCII.GetString(name.ContentType) : null);
        writer.PutVersion(Operation.Put(key, FileRecordLayout.WithStamp(value.Span, stamp), contentType, Expiry.Permanent), name);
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
