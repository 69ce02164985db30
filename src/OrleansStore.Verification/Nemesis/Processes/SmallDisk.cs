using System.Diagnostics;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>A file system that is small enough to fill, in memory or in an image file. Creating one requires permission to mount.</summary>
internal sealed class SmallDisk : IAsyncDisposable
{
    /// <summary>The size of a disk in memory. It covers the store's disk reserve and the log of a run.</summary>
    public const long Bytes = 1L << 30;

    // The records that fill the memory stay in the history after their deletion, and a split copies some of it. The store must still have space for blocks.
    // The image is sparse, and this is the largest size that has the smallest reserve.
    private const long ImageBytes = 5L << 30;

    private const string MountImage =
        "command -v fsfreeze && truncate -s $2 \"$1.img\" && mkfs.ext4 -q -m 0 \"$1.img\" && mount -o loop \"$1.img\" \"$1\"";

    // A process that waits for a frozen disk cannot even be killed, so the thaw must not depend on this tool.
    private const string FreezeUntilEndOfInput = "trap '' INT TERM HUP PIPE; mountpoint -q \"$1\" && fsfreeze -f \"$1\" || exit; echo; cat; fsfreeze -u \"$1\"";

    private const string FillerName = "filler";
    private const int FillStep = 64 << 20;
    private static readonly TimeSpan AbandonTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FillPause = TimeSpan.FromMilliseconds(50);

    private readonly string _filler;
    private Process? _freezer;

    private SmallDisk(string folder)
    {
        Folder = folder;
        _filler = Path.Combine(folder, FillerName);
    }

    /// <summary>The mount point.</summary>
    public string Folder { get; }

    public bool CanFreeze { get; private init; }

    /// <summary>Mounts a new one.</summary>
    /// <param name="folder">An empty folder, which becomes the file system's root.</param>
    /// <param name="wantsImage">Whether to try an image file first. It is larger, and a file system in memory cannot be frozen.</param>
    /// <returns>The disk, or null if this process cannot mount one.</returns>
    public static async Task<SmallDisk?> TryMountAsync(string folder, bool wantsImage = false) =>
        !OperatingSystem.IsLinux() ? null
        : wantsImage && await RunAsync("sh", "-c", MountImage, "sh", folder, $"{ImageBytes}").ConfigureAwait(false) ? new(folder) { CanFreeze = true }
        : await RunAsync("mount", "-t", "tmpfs", "-o", $"size={Bytes}", "tmpfs", folder).ConfigureAwait(false) ? new SmallDisk(folder)
        : null;

    /// <summary>Blocks all writes until <see cref="Thaw"/> is called or this process ends.</summary>
    public async Task FreezeAsync()
    {
        _freezer = Process.Start(
            new ProcessStartInfo("sh", ["-c", FreezeUntilEndOfInput, "sh", Folder]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        _ = await _freezer.StandardOutput.ReadLineAsync().ConfigureAwait(false) ?? throw new IOException($"{Folder} could not be frozen.");
    }

    public void Thaw()
    {
        using var freezer = Interlocked.Exchange(ref _freezer, null);
        freezer?.StandardInput.Close();
        freezer?.WaitForExit();
    }

    /// <summary>Fills it step by step, as fast as a runaway log would, up to its last byte.</summary>
    public async Task FillAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        var zeros = new byte[FillStep];

        // Only the last gigabyte is written. The rest is just allocated, which takes neither time nor space in the image file.
        var allocated = Math.Max(0, new DriveInfo(Folder).AvailableFreeSpace - Bytes);
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, BufferSize = 0, PreallocationSize = allocated };
        using var filler = new FileStream(_filler, options) { Position = allocated };
        try
        {
            while (true)
            {
                await filler.WriteAsync(zeros, cancellationToken).ConfigureAwait(false);
                await Task.Delay(FillPause, time, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (IOException)
        {
            // Less than one step is free. Fill the rest with writes of halving size.
            FillRest(filler, zeros);
        }
    }

    /// <summary>Frees the filled space.</summary>
    public void Empty() => File.Delete(_filler);

    /// <summary>Unmounts the disk without checking the result.</summary>
    public void Abandon()
    {
        Thaw();
        using var process = Process.Start("umount", ["-l", Folder]);
        process.WaitForExit(AbandonTimeout);
    }

    public async ValueTask DisposeAsync() => await RunAsync("umount", "-l", Folder).ConfigureAwait(false);

    private static void FillRest(FileStream filler, byte[] zeros)
    {
        for (var step = zeros.Length / 2; step > 0;)
        {
            try
            {
                filler.Write(zeros, 0, step);
            }
            catch (IOException)
            {
                step /= 2;
            }
        }
    }

    private static async Task<bool> RunAsync(string program, params string[] arguments)
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
            await Task.WhenAll(
                process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync(), process.WaitForExitAsync()).ConfigureAwait(false);
            return process.ExitCode == 0;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            // There is no such program.
            return false;
        }
    }
}
