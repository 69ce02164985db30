using OrleansStore.Verification.Files;

namespace OrleansStore.Verification.Tests.Files;

/// <summary>Files in memory. A fifth of the writes has an unknown outcome, and one request may have a defect.</summary>
internal sealed class FakeFiles(FileDefect defect, SplitMix64 random) : IFileTarget
{
    private readonly Dictionary<string, Entry> _files = [];
    private readonly Dictionary<Revision, Entry> _versions = [];
    private ulong _revision;

    public int Requests { get; private set; }

    public async Task<IFileReader?> OpenAsync(string path)
    {
        await BeginAsync();
        var file = _files.GetValueOrDefault(path);
        return file is null ? null
            : Has(FileDefect.StaleRead) ? _versions.Values.First(each => each.Info.Path == path)
            : Has(FileDefect.FlippedByte) ? file with { Bytes = [.. file.Bytes[..^1], (byte)~file.Bytes[^1]] }
            : Has(FileDefect.ShortRead) ? file with { Bytes = file.Bytes[..^1] }
            : Has(FileDefect.Unreadable) ? throw new StoreException(ErrorCode.FileDamaged, "All copies are damaged.")
            : file;
    }

    public Task<FileWriteResult> PutAsync(PlannedPut put) => WriteAsync(() =>
    {
        if (put.BreaksOffAt is not null)
        {
            _ = Has(FileDefect.BrokenPutAppears) ? Store(put.Path, put.Bytes) : null;
            throw new StoreException(ErrorCode.BadRequest, "The body ended early.");
        }

        var present = _files.GetValueOrDefault(put.Path)?.Info.Revision ?? Revision.None;
        var result = (put.Expected ?? present) == present || Has(FileDefect.IgnoredCondition)
            ? Store(put.Path, put.Bytes)
            : throw new StoreException(ErrorCode.PreconditionFailed, "Another revision.");
        _ = Has(FileDefect.LostPut) && _files.Remove(put.Path);
        return result;
    });

    public Task<FileWriteResult> AppendAsync(string path, byte[] bytes) => WriteAsync(() =>
    {
        var result = Store(path, [.. _files.GetValueOrDefault(path)?.Bytes ?? [], .. bytes]);
        _ = Has(FileDefect.DoubledAppend) ? Store(path, [.. _files[path].Bytes, .. bytes]) : null;
        return result;
    });

    public Task<FileWriteResult> MoveAsync(string source, string target) => WriteAsync(() =>
    {
        var file = _files.GetValueOrDefault(source) ?? throw new StoreException(ErrorCode.NotFound, "No source.");
        _ = Has(FileDefect.MoveKeepsSource) || _files.Remove(source);
        return Store(target, file.Bytes);
    });

    public Task<FileWriteResult> UndeleteAsync(string path, Revision version) => WriteAsync(() => Store(path, _versions[version].Bytes));

    public Task<bool> DeleteAsync(string path) => WriteAsync(() => _files.Remove(path));

    private bool Has(FileDefect kind) => defect == kind && (kind == FileDefect.Unreadable || random.Next(4) == 0);

    private async Task BeginAsync()
    {
        Requests++;
        await Task.Yield();
    }

    private async Task<T> WriteAsync<T>(Func<T> write)
    {
        await BeginAsync();
        var fate = random.Next(10);
        var result = fate == 0 ? default : write();
        await Task.Yield();
        return fate < 2 ? throw new StoreException(ErrorCode.OutcomeUnknown, "No answer.", isTransient: true) : result!;
    }

    private FileWriteResult Store(string path, byte[] bytes)
    {
        var (file, isNew) = (new StoreFileInfo { Path = path, Size = bytes.Length, Revision = new Revision(++_revision) }, !_files.ContainsKey(path));
        _files[path] = _versions[file.Revision] = new Entry(file, bytes);
        return new FileWriteResult(file, isNew, Durability: 1);
    }

    private sealed record Entry(StoreFileInfo Info, byte[] Bytes) : IFileReader
    {
        public Task<byte[]> ReadAsync(long offset, int count) => Task.FromResult(Bytes.Skip((int)offset).Take(count).ToArray());

        public ValueTask DisposeAsync() => default;
    }
}
