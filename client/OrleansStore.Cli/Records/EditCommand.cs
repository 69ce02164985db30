using System.CommandLine;
using System.Diagnostics;
using System.Text;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore edit</c></summary>
internal sealed class EditCommand : CliCommand
{
    private static readonly string[] EditorVariables = ["VISUAL", "EDITOR"];

    private readonly KeyArgument _key;
    private readonly Option<string?> _contentType = NewOption.Text("--content-type", "TYPE", "The content type to store. Default: that of the record.");

    public EditCommand(CommandRunner runner)
        : base(
            runner,
            "edit",
            "Opens a record in the editor that VISUAL or EDITOR names, and saves the result.\n"
                + "It saves nothing if the record has changed meanwhile, or if JSON has become invalid. Your text then stays in a file.",
            "ostore edit config/billing",
            "ostore edit config/shipping --content-type application/json")
    {
        _key = new KeyArgument(this);
        this.AddAll(_contentType);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var key = _key.Read(arguments);
        var item = await session.Store.GetAsync(key, options: null, cancellationToken);
        var original = Utf8Text.WithoutMark(item?.Value ?? default);
        if (!EditedText.IsText(original.Span))
        {
            throw new UsageException($"The value of {KeyText.Show(key)} is not UTF-8 text, and an editor would damage it. Use `ostore get` and `ostore put`.");
        }

        var contentType = arguments.GetValue(_contentType) ?? item?.ContentType;
        var isJson = EditedText.IsJson(original, contentType);
        var folder = Directory.CreateTempSubdirectory("ostore-edit-");
        var path = Path.Combine(folder.FullName, isJson ? "value.json" : "value.txt");
        var exit = ExitCode.Failed;
        try
        {
            PrivateFile.Create(path, Encoding.UTF8.GetString(original.Span));
            await RunEditorAsync(session.Host, path);
            var saved = await InputFile.ReadTextAsync(session, path, StoreLimits.MaxValueBytes, "value", cancellationToken);
            var edited = EditedText.TrimAddedLineBreak(original.Span, saved);
            if (edited.IsEmpty || edited.Span.SequenceEqual(original.Span))
            {
                session.Notify(edited.Length < original.Length ? "ostore: The text is empty, so nothing was changed." : "ostore: Nothing was changed.");
                return exit = ExitCode.Ok;
            }

            RequireValid(original, edited, isJson);
            return exit = await SaveAsync(session, key, item, Replacement(key, item, edited, contentType), cancellationToken);
        }
        finally
        {
            if (exit == ExitCode.Ok || !File.Exists(path) || await IsUntouchedAsync(path, original))
            {
                folder.Delete(recursive: true);
            }
            else
            {
                session.Notify($"ostore: Your text is in {path}. To store it as it is: ostore put {ShellText.Quote(KeyText.Show(key))} --file {path}");
            }
        }
    }

    private static async Task<bool> IsUntouchedAsync(string path, ReadOnlyMemory<byte> original) =>
        new FileInfo(path).Length == original.Length && (await File.ReadAllBytesAsync(path)).AsSpan().SequenceEqual(original.Span);

    private static async Task RunEditorAsync(CliHost host, string path)
    {
        // As in git, the variable is a shell command such as `code --wait`. The path is a separate argument, so the shell does not interpret it.
        var editor = EditorVariables.Select(host.Variable).FirstOrDefault(static command => !string.IsNullOrWhiteSpace(command));
        var start = OperatingSystem.IsWindows()
            ? new ProcessStartInfo("cmd.exe", $"/s /c \"{editor ??= "notepad"} \"{path}\"\"")
            : new ProcessStartInfo("/bin/sh", ["-c", $"{editor ??= "vi"} \"$@\"", "editor", path]);
        host.OnCommandRunning(true);
        try
        {
            // The wait cannot be cancelled, because the editor still owns the terminal and may save later.
            using var process = Process.Start(start)!;
            await process.WaitForExitAsync();
            if (process.ExitCode != 0)
            {
                throw new FailureException(
                    new Failure(ExitCode.Failed, "editor", $"The editor '{editor}' exited with {process.ExitCode}. Nothing was changed."));
            }
        }
        finally
        {
            host.OnCommandRunning(false);
        }
    }

    private static void RequireValid(ReadOnlyMemory<byte> original, ReadOnlyMemory<byte> edited, bool isJson)
    {
        if (!EditedText.IsText(edited.Span))
        {
            throw new UsageException("The editor did not save the text as UTF-8. Nothing was changed.");
        }

        if (isJson && EditedText.FindJsonError(original, edited) is { } error)
        {
            throw new UsageException($"The text is not valid JSON. {error} Nothing was changed.");
        }
    }

    /// <summary>A put replaces the whole record, so it repeats the expiry, the lease and the flags.</summary>
    private static Operation Replacement(StoreKey key, StoreItem? item, ReadOnlyMemory<byte> value, string? contentType)
    {
        var expiry = item is null ? Expiry.Never : item.ExpiresAt is { } end ? Expiry.At(new WallTime(end.ToUnixTimeMilliseconds())) : Expiry.Permanent;
        return Operation.Put(key, value, contentType, expiry, item?.Lease?.Owner, item?.Flags ?? 0);
    }

    private static async Task<ExitCode> SaveAsync(CliSession session, StoreKey key, StoreItem? item, Operation put, CancellationToken cancellationToken)
    {
        var transaction = new Transaction([item is null ? Guard.NotExists(key) : Guard.RevisionIn(key, item.Revision)], [put], StoreLimits.MaxValueBytes);
        var report = new WriteReport(session, key, givenId: null);
        var outcome = await report.RunAsync(options => session.Store.CommitAsync(transaction, options, cancellationToken), cancellationToken);
        var present = await report.FindPresentAsync(outcome, cancellationToken);
        return outcome?.Match(
            applied => report.Changed(applied, item is null ? "created" : "replaced"),
            failed => report.PreconditionFailed(failed, $"{KeyText.Show(key)} was changed while you edited it.", present)) ?? report.Unknown();
    }
}
