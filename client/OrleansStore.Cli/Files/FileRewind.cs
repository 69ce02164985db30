using System.CommandLine;
using System.Security.Cryptography;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary><c>ostore file rewind</c>. It only adds versions and delete markers, so the state at every earlier time stays available.</summary>
internal sealed class FileRewind(FileArguments shared)
{
    private readonly Option<DateTimeOffset?> _to = TimeOption.Create("--to", "The time whose state comes back. Required.");
    private readonly Option<bool> _dryRun = NewOption.Flag("--dry-run", "Count the files, and change nothing.");
    private readonly Option<bool> _force = NewOption.Flag("--force", "Also accept a time since which versioning was not enabled throughout.");

    public Symbol[] Symbols => [shared.Path, _to, _dryRun, _force];

    public async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var directory = FileArguments.AsDirectory(arguments.GetRequiredValue(shared.Path));
        var time = arguments.GetValue(_to) ?? throw new UsageException("Give the time with --to, such as --to 2030-01-31T12:00:00Z.");
        var paths = PathHistory.ListAsync(session, directory, version => version.Since <= time, cancellationToken);
        var check = new RewindCheck(session, directory, time);
        await check.RequireVersioningAsync(cancellationToken);
        await check.RequireFeasibleAsync(paths, arguments.GetValue(_force), cancellationToken);
        var run = new DirectoryRun(session, directory, "restored") { IsDryRun = arguments.GetValue(_dryRun) };
        return await run.RunAsync(
            paths, static path => path.Wanted?.Size ?? 0, (path, end) => RewindAsync(session.Store.Files, path, run, end), cancellationToken);
    }

    /// <summary>Whether the present file of a path equals the wanted version in everything that a list shows.</summary>
    public static bool LooksRestored(PathHistory path) =>
        path is { IsDeleted: false, Wanted: { Versioning.AttributeDigest: { } digest } wanted, Latest: { ExpiresAt: null, Lease: null } present }
        && (wanted.Size, wanted.Crc32C, wanted.ContentType, digest) == (present.Size, present.Crc32C, present.ContentType, present.Versioning!.AttributeDigest)
        && wanted.Metadata.ToHashSet().SetEquals(present.Metadata);

    private static async ValueTask RewindAsync(StoreFiles files, PathHistory path, DirectoryRun run, CancellationToken cancellationToken)
    {
        if (path.Wanted is not { Versioning.IsDeleteMarker: false } wanted)
        {
            run.CountDeleted(!path.IsDeleted && (run.IsDryRun || await files.DeleteAsync(path.Path, options: null, cancellationToken)));
        }
        else if (path.Successor is null || (LooksRestored(path) && await HaveEqualBytesAsync(files, wanted, path.Latest, cancellationToken)))
        {
            run.Keep();
        }
        else
        {
            await run.WriteAsync(wanted, () => files.UndeleteAsync(path.Path, new() { Revision = wanted.Revision }, cancellationToken));
            if (!run.IsDryRun && wanted.Versioning.AttributeDigest is { Length: > 0 } digest
                && await files.GetInfoAsync(path.Path, cancellationToken) is { Versioning.AttributeDigest: { } restored } && restored != digest)
            {
                run.Skip(path.Path, "Its ACL or its headers differ from those of that time. The bucket may block public ACLs.");
            }
        }
    }

    /// <summary>Recognizes the copy that an earlier run has made. It reads the bytes, because a forged file can have any CRC.</summary>
    private static async ValueTask<bool> HaveEqualBytesAsync(StoreFiles files, StoreFileInfo wanted, StoreFileInfo present, CancellationToken cancellationToken)
    {
        try
        {
            return await HashAsync(wanted) == await HashAsync(present);
        }
        catch (Exception failure) when (failure.GetBaseException() is StoreException { Code: ErrorCode.FileDamaged or ErrorCode.Compacted })
        {
            // The copy replaces an unreadable present file, or reports an unreadable old one.
            return false;
        }

        async Task<string> HashAsync(StoreFileInfo version)
        {
            await using var bytes = await files.OpenReadAsync(version.Path, new() { Revision = version.Revision }, cancellationToken);
            return Convert.ToHexString(await SHA256.HashDataAsync(bytes, cancellationToken));
        }
    }
}
