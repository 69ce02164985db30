namespace OrleansStore.Verification.Files;

/// <summary>Sends random file requests through one datacenter, one at a time, and records their outcomes.</summary>
/// <remarks>It stays on the scheduler on which it was started, so that it also runs in virtual time.</remarks>
internal sealed class FileClient(FileWorkload workload, IFileTarget target, SplitMix64 random, TimeProvider time)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    private string? _lastFailure;

    /// <summary>Runs operations until it is cancelled. An operation in flight is completed first.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var (family, isOld) = workload.DrawFamily(random);
            await (isOld ? RemoveAsync(family) : StepAsync(family, random.Next(FileFamily.Size)));
            await Task.Delay(workload.Mix.Pause * (random.Next(2000) / 1000.0), time, CancellationToken.None);
        }
    }

    /// <summary>Reads every path of the run whole. Once reads have failed for <paramref name="timeout"/> in all, it reports the path and gives up.</summary>
    public async Task ReadBackAsync(TimeSpan timeout)
    {
        foreach (var family in workload.Families.Where(static each => !each.IsRemoved))
        {
            for (var path = 0; path < FileFamily.Size; path++)
            {
                for (var begin = workload.Now; !await ReadAsync(family, path, isWhole: true); begin = workload.Now)
                {
                    await Task.Delay(RetryPause, time);
                    timeout -= workload.Now - begin;
                    if (timeout <= TimeSpan.Zero)
                    {
                        workload.Report($"At the end, {family.PathOf(path)} could not be read: {_lastFailure}");
                        return;
                    }
                }
            }
        }
    }

    private Task<bool> StepAsync(FileFamily family, int path) => random.Next(100) switch
    {
        < 20 => ReadAsync(family, path, isWhole: true),
        < 35 => ReadAsync(family, path, isWhole: false),
        < 55 => PutAsync(family, path, expected: null),
        < 65 => PutAsync(family, path, random.Next(3) == 0 ? default : family.LastSeen(path)),
        < 78 => AppendAsync(family, path),
        < 88 => MoveAsync(family, path),
        < 94 when family.LastSeen(path) is { Content: not null } seen => WriteAsync(
            family, Begin(FileOperationKind.Undelete, path) with { Content = seen.Content }, () => target.UndeleteAsync(family.PathOf(path), seen.Revision)),
        _ => DeleteAsync(family, path),
    };

    private async Task<bool> RemoveAsync(FileFamily family)
    {
        var isRemoved = true;
        for (var path = 0; path < FileFamily.Size; path++)
        {
            isRemoved &= await ReadAsync(family, path, isWhole: true) && await DeleteAsync(family, path);
        }

        return family.IsRemoved = isRemoved;
    }

    private Task<bool> ReadAsync(FileFamily family, int path, bool isWhole) => PerformAsync(family, Begin(FileOperationKind.Read, path), async read =>
    {
        await using var file = await target.OpenAsync(family.PathOf(path));

        // The version is fixed when the file is opened.
        read = read with { End = workload.Now };
        if (file is null)
        {
            return read with { Outcome = FileOutcome.Missing };
        }

        var (content, bytes) = await (isWhole ? FileReading.ReadAllAsync(file) : FileReading.ReadRangeAsync(file, random));
        workload.CountChecked(bytes);
        return read with { Outcome = FileOutcome.Done, Content = content, Revision = file.Info.Revision, Size = file.Info.Size };
    });

    private Task<bool> PutAsync(FileFamily family, int path, FileVersion? expected)
    {
        var (mix, segment) = (workload.Mix, workload.DrawSegment(random, mayBeLarge: true));
        var put = new PlannedPut(family.PathOf(path), segment.GetBytes(0, segment.Length))
        {
            Expected = expected?.Revision,
            TimeToLive = random.Next(10) == 0 ? mix.TimeToLive : null,
            IsInParts = random.Next(4) == 0,
            BreaksOffAt = mix.BreaksOff && random.Next(8) == 0 ? random.Next(segment.Length) : null,
        };
        var operation = Begin(FileOperationKind.Put, path) with { Content = new FileContent(null, segment), Expected = expected };
        if (put.BreaksOffAt is not null)
        {
            return BreakOffAsync(put);
        }

        if (put.TimeToLive is { } timeToLive)
        {
            family.Add(new FileOperation(FileOperationKind.Expire, path, operation.Begin + timeToLive - mix.ClockSkew) { Content = operation.Content });
        }

        return WriteAsync(family, operation, () => target.PutAsync(put));
    }

    // The put is not recorded, so the history is not linearizable if its bytes ever appear.
    private async Task<bool> BreakOffAsync(PlannedPut put)
    {
        try
        {
            await target.PutAsync(put);
            workload.Report($"A put of {put.Path} was acknowledged, although it broke off after {put.BreaksOffAt} of {put.Bytes.Length} bytes.");
            return true;
        }
        catch (StoreException)
        {
            // The failure is the expected result.
            return false;
        }
    }

    private Task<bool> AppendAsync(FileFamily family, int path)
    {
        var segment = workload.DrawSegment(random, mayBeLarge: false);
        var append = Begin(FileOperationKind.Append, path) with { Content = new FileContent(null, segment) };
        return WriteAsync(family, append, () => target.AppendAsync(family.PathOf(path), segment.GetBytes(0, segment.Length)));
    }

    private Task<bool> MoveAsync(FileFamily family, int path)
    {
        var source = (path + 1 + random.Next(FileFamily.Size - 1)) % FileFamily.Size;
        var move = Begin(FileOperationKind.Move, path) with { Source = source };
        return WriteAsync(family, move, () => target.MoveAsync(family.PathOf(source), family.PathOf(path)));
    }

    private Task<bool> DeleteAsync(FileFamily family, int path) => PerformAsync(family, Begin(FileOperationKind.Delete, path), async delete =>
        delete with { Outcome = await target.DeleteAsync(family.PathOf(path)) ? FileOutcome.Done : FileOutcome.Missing, End = workload.Now });

    private Task<bool> WriteAsync(FileFamily family, FileOperation operation, Func<Task<FileWriteResult>> send) =>
        PerformAsync(family, operation, async write =>
        {
            var (file, created, _) = await send();
            return write with { Outcome = FileOutcome.Done, End = workload.Now, Revision = file.Revision, Size = file.Size, Created = created };
        });

    /// <summary>Performs an operation, records what its answer proves, and returns whether the answer was definite.</summary>
    private async Task<bool> PerformAsync(FileFamily family, FileOperation operation, Func<FileOperation, Task<FileOperation>> perform)
    {
        try
        {
            family.Add(await perform(operation));
            return true;
        }
        catch (InvalidDataException wrong)
        {
            workload.Report($"At {workload.Now.TotalSeconds:0.000} s, {family.PathOf(operation.Path)} had wrong bytes: {wrong.Message}.");
            return true;
        }
        catch (StoreException failure)
        {
            _lastFailure = $"{failure.Code}, {failure.Message}";
            var outcome = OutcomeOf(operation, failure);
            if (outcome is not null)
            {
                family.Add(operation with { Outcome = outcome.Value, End = workload.Now });
            }
            else if (!IsPermitted(operation.Kind, failure))
            {
                workload.Report($"At {workload.Now.TotalSeconds:0.000} s, a valid {operation.Kind} of {family.PathOf(operation.Path)} failed: {_lastFailure}");
            }

            return outcome is not (null or FileOutcome.Unknown);
        }
    }

    private static FileOutcome? OutcomeOf(FileOperation operation, StoreException failure) => (operation.Kind, failure.Code) switch
    {
        (not FileOperationKind.Read, ErrorCode.OutcomeUnknown) => FileOutcome.Unknown,
        (FileOperationKind.Put, ErrorCode.PreconditionFailed) when operation.Expected is not null => FileOutcome.Refused,
        (FileOperationKind.Move, ErrorCode.NotFound) => FileOutcome.Missing,
        _ => null,
    };

    private static bool IsPermitted(FileOperationKind kind, StoreException failure) => failure.IsTransient || (kind, failure.Code) switch
    {
        // A fault can delay a request until its upload has expired or its version has left the trash, and can hide the undamaged copies.
        (FileOperationKind.Put, ErrorCode.UploadNotFound) or (FileOperationKind.Read, ErrorCode.Compacted or ErrorCode.FileDamaged) => true,
        (FileOperationKind.Undelete, ErrorCode.Compacted or ErrorCode.PreconditionFailed) => true,
        (not FileOperationKind.Read, ErrorCode.FileChanged or ErrorCode.DiskFull) => true,
        _ => false,
    };

    private FileOperation Begin(FileOperationKind kind, int path) => new(kind, path, workload.Now);
}
