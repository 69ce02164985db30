using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;

namespace OrleansStore.Datacenters.Encryption;

/// <summary>Runs the operator's command that prints the master keys.</summary>
/// <remarks>
/// The shell receives the command exactly as it was configured. The name of the datacenter is passed in the environment, so no other setting can become part
/// of the command. Messages quote neither the command, which may contain a token, nor its standard output.
/// </remarks>
internal static partial class KeyCommand
{
    public const string DatacenterVariable = "ORLEANSSTORE_DATACENTER";

    private const int MaxErrorBytes = 16 * 1024;
    private const int MaxQuotedCharacters = 500;

    /// <summary>Returns the standard output of the command. The caller clears it after use.</summary>
    /// <exception cref="IOException">The command cannot be started, fails, prints too much or takes too long.</exception>
    public static async Task<byte[]> RunAsync(
        string command, string datacenter, int maxBytes, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        using var process = Start(command, datacenter);
        using var deadline = new CancellationTokenSource(timeout, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        var errors = ReadErrorsAsync(process.StandardError.BaseStream, end.Token);
        var buffer = new byte[maxBytes + 1];
        try
        {
            // A command that asks for a passphrase must fail instead of waiting.
            process.StandardInput.Close();
            var length = await process.StandardOutput.BaseStream.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, end.Token);
            if (length > maxBytes)
            {
                throw new IOException($"it printed more than {maxBytes} bytes");
            }

            await process.WaitForExitAsync(end.Token);
            return process.ExitCode == 0 ? buffer[..length] : throw new IOException($"it exited with code {process.ExitCode}{Quote(await errors)}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"it did not finish within {timeout.TotalSeconds:0.###} s{Quote(await errors)}");
        }
        finally
        {
            Array.Clear(buffer);
            process.Kill(entireProcessTree: true);
            await end.CancelAsync();
            await errors;
        }
    }

    private static Process Start(string command, string datacenter)
    {
        var start = OperatingSystem.IsWindows()
            ? new ProcessStartInfo("cmd.exe", $"/d /s /c \"{command}\"")
            : new ProcessStartInfo("/bin/sh", ["-c", command]);
        (start.RedirectStandardInput, start.RedirectStandardOutput, start.RedirectStandardError) = (true, true, true);
        start.Environment[DatacenterVariable] = datacenter;
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception reason)
        {
            throw new IOException($"the shell {start.FileName} cannot be started: {reason.Message}", reason);
        }
    }

    /// <summary>Returns the beginning of the stream. The rest is read and dropped, because a full pipe would block the command.</summary>
    private static async Task<string> ReadErrorsAsync(Stream stream, CancellationToken cancellationToken)
    {
        var (kept, dropped, length) = (new byte[MaxErrorBytes], new byte[4096], 0);
        try
        {
            while (await stream.ReadAsync(length < kept.Length ? kept.AsMemory(length) : dropped, cancellationToken) is > 0 and var read)
            {
                length = Math.Min(kept.Length, length + read);
            }
        }
        catch (OperationCanceledException)
        {
            // The command has timed out, or has left a child process that keeps the pipe open.
        }

        return Encoding.UTF8.GetString(kept, 0, length);
    }

    /// <summary>Makes one short line of the command's error output. A script that traces itself prints the key there, so long tokens are hidden.</summary>
    private static string Quote(string errors)
    {
        var line = Separators().Replace(LongTokens().Replace(errors, "[hidden]"), " ").Trim().TrimEnd('.');
        return line.Length == 0 ? string.Empty : $" and reported: {(line.Length > MaxQuotedCharacters ? line[..MaxQuotedCharacters] + " ..." : line)}";
    }

    // 32 bytes take at least 43 characters in Base64 or hexadecimal.
    [GeneratedRegex("[A-Za-z0-9+/=_-]{40,}")]
    private static partial Regex LongTokens();

    [GeneratedRegex(@"[\s\p{C}]+")]
    private static partial Regex Separators();
}
