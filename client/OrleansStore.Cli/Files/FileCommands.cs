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
            get.GetAsync,
            "ostore file get docs/report.pdf",
            "ostore file get -r www/ site/");
        Add("cat", "Writes a file, or a range of it, to standard output.", get.CatSymbols, get.CatAsync, "ostore file cat logs/app.log --offset 4096");
        Add("append", "Adds up to 8 MiB to a file, all or nothing.", put.AppendSymbols, put.AppendAsync, "ostore file append today.log logs/app.log");
        Add("ls", "Lists the contents of a directory.", list.ListSymbols, list.ListAsync, "ostore file ls docs/", "ostore file ls -r --deleted");
        Add("stat", "Shows the size, checksum and metadata of a file.", list.StatSymbols, list.StatAsync, "ostore file stat docs/report.pdf --copies");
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
        Add(
            "undelete",
            "Restores a file or a directory that was deleted recently.\nTo restore a version that was replaced, pass its revision.",
            change.UndeleteSymbols,
            change.UndeleteAsync,
            "ostore file undelete docs/report.pdf",
            "ostore file undelete -r drafts/");
        Add(
            "versions",
            "Lists the versions of a file, or of all files in a directory, the newest first.\nPass a revision to get, cat or undelete with --revision.",
            [options.Path],
            new FileVersionList(options).RunAsync,
            "ostore file versions docs/report.pdf");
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
}
