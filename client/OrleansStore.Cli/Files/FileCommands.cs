using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Files;

/// <summary><c>ostore file</c></summary>
internal sealed class FileCommands : CommandGroup
{
    public FileCommands(CommandRunner runner)
        : base(
            runner,
            "file",
            "Uploads, downloads, lists, moves and deletes files.\n"
                + "Paths are plain text, and a directory is a prefix that ends with a slash. Each file changes atomically; a directory changes file by file.")
    {
        var options = new FileArguments();
        var (put, get, list, change) = (new FileUploads(options), new FileDownloads(options), new FileReports(options), new FileChanges(options));
        Add(
            "put",
            "Uploads a file or a directory.\nThe file appears only when it is complete. With -r, the contents of LOCAL go below PATH, and links are skipped.",
            put.PutSymbols,
            put.PutAsync,
            "ostore file put report.pdf docs/",
            "ostore file put -r site/ www/",
            "ostore file put - backups/monday.tar --ttl 30d < backup.tar",
            "ostore file put disk.img images/disk.img --resume");
        Add(
            "get",
            "Downloads a file or a directory.\nA local file gets its name only when it is complete and verified. With -r, the contents of PATH go below LOCAL.",
            get.GetSymbols,
            ExplainingVersions(get.GetAsync),
            "ostore file get docs/report.pdf",
            "ostore file get -r www/ site/");
        Add(
            "cat", "Writes a file, or a range of it, to standard output.", get.CatSymbols, ExplainingVersions(get.CatAsync),
            "ostore file cat logs/app.log --offset 4096");
        Add("append", "Adds up to 8 MiB to a file, all or nothing.", put.AppendSymbols, put.AppendAsync, "ostore file append today.log logs/app.log");
        Add("ls", "Lists the contents of a directory.", list.ListSymbols, list.ListAsync, "ostore file ls docs/", "ostore file ls -r --deleted");
        Add(
            "stat", "Shows the size, checksum, metadata and lock of a file.", list.StatSymbols, ExplainingVersions(list.StatAsync),
            "ostore file stat docs/report.pdf --copies");
        Add(
            "mv",
            "Renames a file or a directory, without copying bytes.\nIf the move of a directory is interrupted, run the same command again.",
            change.MoveSymbols,
            change.MoveAsync,
            "ostore file mv docs/report.pdf archive/",
            "ostore file mv -r docs/ archive/docs/");
        Add("cp", "Copies a file or a directory in the store.", change.CopySymbols, change.CopyAsync, "ostore file cp docs/report.pdf drafts/ --if-absent");
        var removal = new FileRemoval(options);
        Add(
            "rm",
            "Deletes a file or a directory.\nIf the deletion of a directory is interrupted, run the same command again.",
            removal.Symbols,
            removal.RunAsync,
            "ostore file rm docs/report.pdf",
            "ostore file rm -r drafts/ --expect 12");
        Add("mkdir", "Creates a directory that exists even while it is empty.", [options.Path], change.MakeDirectoryAsync, "ostore file mkdir inbox");
        AddRecovery(options);
        AddVersions(options);
        var watch = new FileWatch(options);
        Add("watch", "Prints the changes to files as they happen.", watch.Symbols, watch.RunAsync, "ostore file watch inbox/ --initial");
        Add("uploads", "Lists or aborts the uploads that are not finished.", list.UploadsSymbols, list.UploadsAsync, "ostore file uploads images/ --abort");
        var check = new FileCheck();
        Add(
            "check",
            "Verifies all files of the keyspace while the store runs, and names the damaged ones.\n"
                + "The disks read every copy, and damaged copies are then repaired. Exits with 1 if there are faults.",
            check.Symbols,
            check.RunAsync,
            "ostore file check",
            "ostore file check --quick --output json");
    }

    // The usual hint for this error is about records and watches.
    private static CommandRunner.Body ExplainingVersions(CommandRunner.Body run) => async (session, arguments, cancellationToken) =>
    {
        try
        {
            return await run(session, arguments, cancellationToken);
        }
        catch (StoreException gone) when (gone.Code == ErrorCode.Compacted)
        {
            throw new FailureException(gone.Code, gone.Message, "`ostore file versions` lists the versions that are kept.");
        }
    };

    private void AddRecovery(FileArguments options)
    {
        var (undeletion, rewind) = (new FileUndeletion(options), new FileRewind(options));
        Add(
            "undelete",
            "Restores a file or a directory that was deleted recently, or at any time with versioning.\n"
                + "To restore a version that was replaced, pass its revision.",
            undeletion.Symbols,
            ExplainingVersions(undeletion.RunAsync),
            "ostore file undelete docs/report.pdf",
            "ostore file undelete -r drafts/ --since 2d --dry-run");
        Add(
            "rewind",
            "Brings a directory with versioning back to its state at a time.\nNo version is destroyed. If it is interrupted, run the same command again.",
            rewind.Symbols,
            rewind.RunAsync,
            "ostore file rewind docs/ --to 2030-01-31T12:00:00Z");
    }

    private void AddVersions(FileArguments options)
    {
        var change = new VersionChanges(options);
        Add(
            "versioning",
            "Shows or sets the versioning and the object lock of a top-level directory.",
            change.VersioningSymbols,
            change.VersioningAsync,
            "ostore file versioning docs/ --set enabled",
            "ostore file versioning vault/ --set locked --mode compliance --days 30");
        Add(
            "versions",
            "Lists the versions of a file, or of all files in a directory, the newest first.\n"
                + "Pass a number to get, cat or undelete with --revision. For --if-revision, use the revision that stat shows, which can be higher.",
            [options.Path],
            new FileVersionList(options).RunAsync,
            "ostore file versions docs/report.pdf");
        Add(
            "protect",
            "Changes the retention or the legal hold of a version in a locked directory.",
            change.ProtectSymbols,
            change.ProtectAsync,
            "ostore file protect vault/contract.pdf --mode governance --until 2040-01-01T00:00:00Z",
            "ostore file protect vault/contract.pdf --revision 41 --legal-hold on");
        Add(
            "rm-version", "Deletes one version or delete marker permanently.", change.RemoveSymbols, change.RemoveAsync,
            "ostore file rm-version docs/report.pdf --revision 41");
    }
}
