using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Pipeline;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads.Files;

/// <summary>Writes and deletes versions of two files. Every list must have each acknowledged version once, and no version with a hold may go.</summary>
/// <remarks>It deletes all versions at the end, so the audit of <see cref="SimFiles"/> finds any block that they leave behind.</remarks>
internal sealed class SimVersions(SimCluster cluster) : SimUser(cluster)
{
    private const string Directory = "versioned/";

    private readonly List<(StoreFileInfo File, byte[] Bytes)> _kept = [];
    private readonly HashSet<(string Path, VersionId Number)> _deleted = [];
    private bool _isEnabled;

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

    protected override Task WorkAsync() => RepeatAsync(maxPauseMs: 800, () => TryCallAsync((_isEnabled ? Next(12) : 0) switch
    {
        0 => ChangeRuleAsync,
        1 => () => SendAsync(new DeleteFileRequest(ChoosePath(), FileTerms.None) { AlwaysMarks = true }),
        2 => () => SendAsync(new UndeleteFileRequest(ChoosePath(), version: null, FileTerms.None)),
        3 => CheckListAsync,
        4 or 5 when _kept.Count > 0 => DeleteVersionAsync,
        _ => PutAsync,
    }));

    private static (string Path, VersionId Number) IdOf(StoreFileInfo file) => (file.Path, file.Version.Number);

    private static UpdateFileRequest LiftHold(StoreFileInfo version) =>
        new(version.Path, static file => FileDescription.Of(file) with { Protection = file.Version with { HasLegalHold = false } }, FileTerms.None)
        {
            Kept = version.Version.Number,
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
            || failure.Code is ErrorCode.NotFound or ErrorCode.PreconditionFailed or ErrorCode.Compacted or ErrorCode.DiskFull or ErrorCode.OutcomeUnknown)
        {
            return false;
        }
    }

    private string ChoosePath() => $"{Directory}{Next(2)}";

    // Old versions are never public, so these requests need a credential.
    private Task<T> SendAsync<T>(StoreRequest<T> request) =>
        Cluster.Any().CallAsync(store => OperatorConsole.ExecuteAsync(store, request, SimulatedFiles.Keyspace));

    private async Task ChangeRuleAsync()
    {
        var rule = new VersionRule(IsSuspended: _isEnabled && Next(4) == 0);
        _isEnabled |= (await Console.IssueAsync(new SetVersionRuleRequest(Directory, rule), SimulatedFiles.Keyspace)).IsDone;
    }

    private async Task PutAsync()
    {
        var bytes = ClusterCalls.RandomBytes(Next(300), World.Random.NextUInt64());
        var description = new FileDescription { Protection = Next(3) == 0 ? new() { HasLegalHold = true } : null };
        var terms = new FileTerms { Expiry = Next(4) == 0 ? Expiry.After(TimeSpan.FromSeconds(1)) : default };
        var file = (await SendAsync(new PutFileRequest(ChoosePath(), new FileBody(new MemoryStream(bytes)), description, terms))).File;
        if (!file.Version.IsNull)
        {
            _kept.Add((file, bytes));
        }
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
        (!file.Version.HasLegalHold || (await Console.IssueAsync(LiftHold(file), SimulatedFiles.Keyspace)).IsDone)
        && (await Console.IssueAsync(new DeleteVersionRequest(file.Path, file.Version.Number) { Overrides = true }, SimulatedFiles.Keyspace)).IsDone;

    private async Task<List<StoreFileInfo>> ListAsync()
    {
        List<StoreFileInfo> versions = [];
        for (var after = ""; after is not null;)
        {
            var page = await SendAsync(new ListFilesRequest(Directory) { HasVersions = true, After = after, Limit = 4 + Next(20) });
            versions.AddRange(page.Items);
            after = page.Next;
        }

        return versions;
    }

    private async Task CheckListAsync()
    {
        var listed = (await ListAsync()).ToLookup(IdOf);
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
                using var opened = await OperatorConsole.ExecuteAsync(store, request, SimulatedFiles.Keyspace);
                return opened is null ? null : await opened.ReadBytesAsync(0, opened.Info.Size);
            });
            Require(read?.SequenceEqual(bytes) == true, VerifiedProperty.Files, $"the version {IdOf(file)} does not have its bytes");
        }
    }

    private async Task DeleteAllAsync()
    {
        _kept.Clear();
        while (await ListAsync() is [_, ..] versions)
        {
            foreach (var version in versions)
            {
                await (await TryDeleteAsync(version) ? Task.CompletedTask : World.Delay(TimeSpan.FromSeconds(1)));
            }
        }
    }
}
