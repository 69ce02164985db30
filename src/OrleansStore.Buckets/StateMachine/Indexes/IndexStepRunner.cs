using System.Collections.Immutable;
using System.Text;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Parts;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.StateMachine.Indexes;

/// <summary>Runs the commands that install, build and delete indexes, and those that pass claims between buckets.</summary>
/// <remarks>From feature level 10 on, a build also adds the entry of a duplicate. Its value thus stays taken when the first holder is deleted.</remarks>
internal sealed class IndexStepRunner(IndexTable table, ClaimTable claims, IndexWriter writer, Revision revision, bool addsDuplicates)
{
    // These bound how long one step delays the other writes of its bucket.
    private const int MaxBuiltBytes = 256 * 1024;
    private const int MaxPurged = 512;

    /// <summary>Runs a step whose keys no prepared transaction has locked.</summary>
    /// <returns>Its result, which may be empty; null if it is outdated.</returns>
    public byte[]? Run(Transaction transaction, KeyLocks locks, WallTime now)
    {
        switch (IndexStep.Of(transaction))
        {
            case IndexStep.Install(var name, var copy):
                return TryInstall(name, copy) ? [] : null;
            case IndexStep.Update(var name, var expected, var state) when table.FindState(name).Version == expected:
                table.PutState(name, state, now);
                return [];
            case IndexStep.Build(var name, var version, var limit) when table.FindCopy(name) is { } copy && copy.Version == version:
                return Build(name, copy, limit, new ClaimCheck(table, claims, locks, ClaimTicket.Of(transaction), now), now).Encode();
            case IndexStep.Purge(var build):
                return [(byte)(Purge(build) ? 1 : 0)];

            // A claim of another build would outlive its purge.
            case IndexStep.Claim step when step.Reserved.All(each => table.FindCopy(each.Entry.Collection)?.Builds.Any(b => b.Id == each.Entry.Build) == true):
                return Claimant.Encode(claims.Run(step, now));
            case IndexStep.Revoke(var claimants, var grace):
                return [.. claimants.Select(claimant => (byte)claims.Revoke(claimant, grace, now))];
            case IndexStep.Finish(var tasks):
                table.Finish(tasks);
                return [];
            default:
                return null;
        }
    }

    private static DocumentProblem ProblemOf(StoreKey document, string message) =>
        new(Encoding.UTF8.GetString(CollectionName.IdOf(document).Span), message);

    private bool TryInstall(ReadOnlyMemory<byte> name, CollectionCopy copy)
    {
        var present = table.FindCopy(name)?.Version ?? 0;
        if (present < copy.Version)
        {
            table.Install(name, copy);
            _ = !copy.Builds.Any(static build => build.Phase == IndexPhase.Building) && table.Remove(IndexKeys.Of(IndexRecord.Progress, name.Span));
        }

        return present <= copy.Version;
    }

    /// <returns>Whether more records may be left.</returns>
    private bool Purge(UInt128 build)
    {
        var keys = ((IndexRecord[])[IndexRecord.Entry, IndexRecord.Claim])
            .SelectMany(kind => table.Reader.Range(KeyRange.Of(NamespaceId.Indexes, IndexKeys.PrefixOf(kind, build))))
            .Take(MaxPurged).Select(static record => record.DetachedKey).ToList();
        keys.ForEach(key => table.Remove(key));
        return keys.Count == MaxPurged;
    }

    private BuildReport Build(ReadOnlyMemory<byte> name, CollectionCopy copy, int limit, ClaimCheck check, WallTime now)
    {
        var (key, prefix) = (IndexKeys.Of(IndexRecord.Progress, name.Span), CollectionName.DocumentsOf(name.Span));
        var building = copy with { Builds = copy.Builds.RemoveAll(static build => build.Phase != IndexPhase.Building) };
        var builds = ImmutableArray.CreateRange(building.Builds, static build => build.Id);

        // A further build starts the pass again. That only costs time, because a pass adds no entry twice.
        var progress = table.Find(key) is { } stored && BuildProgress.Read(new FieldReader(stored)) is var earlier && builds.All(earlier.Builds.Contains)
            ? earlier
            : new BuildProgress(builds, prefix, []);
        if (!progress.Next.IsEmpty)
        {
            progress = BuildPage(building, KeyRange.Of(NamespaceId.Default, prefix, progress.Next), limit, progress, check, now);
            table.Put(key, progress.Write(new FieldWriter()).ToArray());
        }

        // Two tickets for one value would void each other, so the later document waits until the earlier one has the value.
        var visited = table.Reader.CountIn(KeyRange.Of(NamespaceId.Default, prefix, end: progress.Next));
        return new BuildReport(progress, visited, [.. check.Needs.DistinctBy(static need => need.Entry.Claim.Digest)], revision);
    }

    private BuildProgress BuildPage(CollectionCopy building, KeyRange documents, int limit, BuildProgress progress, ClaimCheck check, WallTime now)
    {
        var (changes, bytes, entries, next) = (new List<DocumentChange>(), 0L, 0, ReadOnlyMemory<byte>.Empty);
        foreach (var record in table.Reader.Range(documents))
        {
            if (changes.Count == limit || bytes >= MaxBuiltBytes || entries >= IndexLimits.MaxGainedValues)
            {
                next = record.Key;
                break;
            }

            changes.Add(new DocumentChange(building, record.DetachedKey, before: null, record.Value));
            (bytes, entries) = (bytes + record.ValueBytes, entries + changes[^1].Gained.Count);
        }

        foreach (var change in changes)
        {
            progress = (change.Misfits ?? []).Aggregate(progress, (all, misfit) => all.With(misfit.Build.Id, ProblemOf(change.Key, misfit.Problem)));
            foreach (var gained in change.Gained.Where(each => !table.Has(each.Entry.Key)))
            {
                var needs = check.Needs.Count;
                var holder = gained.IsExclusive ? check.FindHolder(building, gained.Entry) : null;
                if (holder is { } id)
                {
                    progress = progress.With(gained.Build.Id, ProblemOf(change.Key, $"It has the same value as '{Encoding.UTF8.GetString(id.Span)}'."));
                }

                if (check.Needs.Count == needs && (holder is null || (addsDuplicates && check.MayShare(building, gained.Entry))))
                {
                    writer.Add(building, gained, now);
                }
            }
        }

        return progress with { Next = check.Needs is [var first, ..] ? first.Entry.Document.Bytes : next };
    }
}
