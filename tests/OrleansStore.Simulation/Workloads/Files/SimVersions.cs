using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads.Files;

/// <summary>Writes and deletes versions of two files. Every list must have each acknowledged version once, and no version with a hold may go.</summary>
/// <remarks>It deletes all versions at the end, so the audit of <see cref="SimFiles"/> finds any block that they leave behind.</remarks>
internal sealed class SimVersions(SimCluster cluster) : SimUser(cluster)
{
    private const string Directory = "versioned/";
    private const string ShortLived = "short-lived/";

    private readonly List<(StoreFileInfo File, byte[] Bytes)> _kept = [];
    private readonly HashSet<(string Path, VersionId Number)> _deleted = [];
    private bool _isEnabled;
    private LeaseId? _lease;

    // Half of the runs use object lock, a quota and large inline files, in a keyspace of their own. The others use blocks, and suspend the versioning.
    private bool IsLocked => Cluster.Faults.Seed % 2 == 0;

    private string Keyspace => IsLocked ? "vault" : SimulatedFiles.Keyspace;

    public override void Prepare()
    {
        if (IsLocked)
        {
            var policy = new KeyspacePolicy { History = KeyspacePolicy.MinHistory, InlineBytes = KeyspacePolicy.MaxInlineBytes, QuotaBytes = 400_000 };
            Cluster.Machines.PutKeyspace(new KeyspaceWish(Keyspace) { Buckets = Cluster.Grows ? null : 2, Policy = policy });
        }
    }

    public override void Finish()
    {
        var finishing = World.Outside.Start(async () =>
        {
            while (!await TryCallAsync(CheckListAsync) || !await TryCallAsync(ReadAllAsync) || !await TryCallAsync(DeleteAllAsync))
            {
                await World.Delay(TimeSpan.FromSeconds(1));
            }
        });
        Cluster.Checks.Supervise(finishing);
        World.RunUntil(() => finishing.IsCompleted, TimeSpan.FromMinutes(5));
    }

    protected override Task WorkAsync() => RepeatAsync(maxPauseMs: 800, () => TryCallAsync((_isEnabled ? Next(14) : 0) switch
    {
        0 => ChangeRuleAsync,
        1 => () => SendAsync(new DeleteFileRequest(ChoosePath(), FileTerms.None) { AlwaysMarks = true }),
        2 => () => SendAsync(new UndeleteFileRequest(ChoosePath(), version: null, FileTerms.None)),
        3 => CheckListAsync,
        4 or 5 when _kept.Count > 0 => DeleteVersionAsync,
        6 => ReplaceLeaseAsync,
        7 when IsLocked => PutBesideDeletionAsync,
        _ => PutAsync,
    }));

    private static (string Path, VersionId Number) IdOf(StoreFileInfo file) => (file.Path, file.Version.Number);

    private static UpdateFileRequest LiftHold(StoreFileInfo version) =>
        new(version.Path, static file => FileDescription.Of(file) with { Protection = file.Version with { HasLegalHold = false } }, FileTerms.None)
        {
            Kept = version.Version.Number,
            KeepsTime = true,
            Overrides = true,
        };

    private static async Task<bool> TryCallAsync(Func<Task> call)
    {
        try
        {
            await call();
            return true;
        }
        catch (StoreException failure) when (failure.IsTransient
            || failure.Code is ErrorCode.NotFound or ErrorCode.PreconditionFailed or ErrorCode.Compacted or ErrorCode.DiskFull or ErrorCode.OutcomeUnknown
                or ErrorCode.QuotaExceeded or ErrorCode.LeaseEnded)
        {
            return false;
        }
    }

    private string ChoosePath() => $"{Directory}{Next(2)}";

    // Old versions are never public, so these requests need a credential.
    private Task<T> SendAsync<T>(StoreRequest<T> request) =>
        Cluster.Any().CallAsync(store => OperatorConsole.ExecuteAsync(store, request, Keyspace));

    private async Task ChangeRuleAsync()
    {
        var rule = new VersionRule(IsSuspended: _isEnabled && !IsLocked && Next(4) == 0, IsLocked);
        _isEnabled |= (await Console.IssueAsync(new SetVersionRuleRequest(Directory, rule), Keyspace)).IsDone;
    }

    private async Task PutAsync()
    {
        var bytes = ClusterCalls.RandomBytes(Next(IsLocked ? KeyspacePolicy.MaxInlineBytes : 300), World.Random.NextUInt64());
        var description = new FileDescription { Protection = IsLocked && Next(3) == 0 ? new() { HasLegalHold = true } : null };
        var terms = Next(4) == 0 ? new FileTerms { Expiry = Expiry.After(TimeSpan.FromSeconds(1)) } : new() { Lease = Next(3) == 0 ? _lease : null };
        var file = (await SendAsync(new PutFileRequest(ChoosePath(), new FileBody(new MemoryStream(bytes)), description, terms))).File;
        if (!file.Version.IsNull)
        {
            _kept.Add((file, bytes));
        }
    }

    // No one keeps the lease alive. Its id comes from the seed, because the store would choose a random one.
    private async Task ReplaceLeaseAsync()
    {
        var request = new GrantLeaseRequest(TimeSpan.FromSeconds(5), default) { Lease = new LeaseId(new UInt128(0, World.Random.NextUInt64() | 1)) };
        _lease = await SendAsync(request) is { Status: CoordinationStatus.Ok } granted ? granted.Value : null;
    }

    private async Task PutBesideDeletionAsync()
    {
        await DeleteListedAsync(ShortLived);
        if (!(await Console.IssueAsync(new SetVersionRuleRequest(ShortLived, new(IsLocked: true)), Keyspace)).IsDone)
        {
            return;
        }

        var removal = Console.IssueAsync(new SetVersionRuleRequest(ShortLived, rule: null), Keyspace);
        await World.Delay(World.Milliseconds(100));
        var held = new FileDescription { Protection = new() { HasLegalHold = true } };
        var isPut = await TryCallAsync(() => SendAsync(new PutFileRequest($"{ShortLived}{Next(4)}", new FileBody(Stream.Null), held, FileTerms.None)));
        Require(!((await removal).IsDone && isPut), VerifiedProperty.Files, "a lock was removed beside a version with a legal hold");
    }

    private async Task DeleteVersionAsync()
    {
        var chosen = _kept[Next(_kept.Count)];
        var (file, number) = (chosen.File, chosen.File.Version.Number);
        if (file.Version.HasLegalHold)
        {
            await RequireRefusalAsync(new DeleteVersionRequest(file.Path, number));
        }

        _kept.Remove(chosen);
        if (await TryDeleteAsync(file))
        {
            _deleted.Add(IdOf(file));
        }
    }

    private async Task RequireRefusalAsync(DeleteVersionRequest request)
    {
        try
        {
            await SendAsync(request);
            Require(false, VerifiedProperty.Files, "a version with a legal hold was deleted");
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.Forbidden)
        {
            Cluster.Reached("deletion of a held version refused");
        }
    }

    private async Task<bool> TryDeleteAsync(StoreFileInfo file) =>
        (!file.Version.HasLegalHold || (await Console.IssueAsync(LiftHold(file), Keyspace)).IsDone)
        && (await Console.IssueAsync(new DeleteVersionRequest(file.Path, file.Version.Number) { Overrides = true }, Keyspace)).IsDone;

    private async Task<List<StoreFileInfo>> ListAsync(string directory)
    {
        List<StoreFileInfo> versions = [];
        for (var after = ""; after is not null;)
        {
            var page = await SendAsync(new ListFilesRequest(directory) { HasVersions = true, After = after, Limit = 4 + Next(20) });
            versions.AddRange(page.Items);
            after = page.Next;
        }

        return versions;
    }

    private async Task CheckListAsync()
    {
        var versions = await ListAsync(Directory);
        Require(
            !versions.Zip(versions.Skip(1)).Any(static pair => pair.First.Path == pair.Second.Path && Arrival.Of(pair.First) < Arrival.Of(pair.Second)),
            VerifiedProperty.Files, "a version has an earlier time than its predecessor");
        var listed = versions.ToLookup(IdOf);
        var wrong = _kept.Select(static each => IdOf(each.File)).Where(id => listed[id].Count() != 1).Concat(_deleted.Where(listed.Contains)).ToList();
        Require(wrong.Count == 0, VerifiedProperty.Files, $"these versions are missing, repeated or back: {string.Join(' ', wrong)}");
    }

    private async Task ReadAllAsync()
    {
        foreach (var (file, bytes) in _kept)
        {
            var (through, request) = (Cluster.Any(), new OpenFileRequest(file.Path) { Kept = file.Version.Number });
            var read = await through.CallAsync(async store =>
            {
                using var opened = await OperatorConsole.ExecuteAsync(store, request, Keyspace);
                return opened is null ? null : await opened.ReadBytesAsync(0, opened.Info.Size);
            });
            Require(read?.SequenceEqual(bytes) == true, VerifiedProperty.Files, $"the version {IdOf(file)} does not have its bytes");
        }
    }

    private async Task DeleteAllAsync()
    {
        _kept.Clear();
        while (await DeleteListedAsync(Directory) > 0)
        {
            await World.Delay(TimeSpan.FromSeconds(1));
        }
    }

    private async Task<int> DeleteListedAsync(string directory)
    {
        var versions = await ListAsync(directory);
        foreach (var version in versions)
        {
            await TryDeleteAsync(version);
        }

        return versions.Count;
    }
}
