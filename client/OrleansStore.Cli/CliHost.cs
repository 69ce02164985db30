using Microsoft.Win32.SafeHandles;
using OrleansStore.Cli.Processes;

namespace OrleansStore.Cli;

/// <summary>The outside world of the command line: standard streams, environment and clock.</summary>
internal sealed class CliHost
{
    /// <summary>The <see cref="Exception.HResult"/> of an <see cref="IOException"/> for a pipe whose reader has closed it (EPIPE).</summary>
    public const int BrokenPipe = 32;

    /// <summary>Standard input.</summary>
    public required Stream Input { get; init; }

    /// <summary>The stream for results. Commands do not close it.</summary>
    public required Stream Output { get; init; }

    /// <summary>The writer for messages and progress. Commands do not close it.</summary>
    public required TextWriter Error { get; init; }

    /// <summary>Whether <see cref="Input"/> is a terminal.</summary>
    public bool IsInputTerminal { get; init; }

    /// <summary>Whether <see cref="Input"/> is a pipe or a file, so that a value can be read from it by default.</summary>
    public bool IsInputRedirected { get; init; }

    /// <summary>Whether <see cref="Output"/> is a terminal.</summary>
    public bool IsOutputTerminal { get; init; }

    /// <summary>Whether <see cref="Error"/> is a terminal. Progress is shown only if it is.</summary>
    public bool IsErrorTerminal { get; init; }

    /// <summary>Returns an environment variable, or null if it is not set.</summary>
    public Func<string, string?> Variable { get; init; } = static _ => null;

    /// <summary>The arguments as the operating system passed them, or null if they did not come from the operating system.</summary>
    public IReadOnlyList<byte[]>? RawArguments { get; init; }

    /// <summary>Called with true before a command starts under a lock, and with false after it has ended.</summary>
    public Action<bool> OnCommandRunning { get; init; } = static _ => { };

    /// <summary>Tunes the process for many connections with little work each. Called before the first connection of a benchmark over raw HTTP.</summary>
    public Action PrepareForLoad { get; init; } = static () => { };

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The timeout for the probes that find out why a command failed.</summary>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Creates the host for the current process.</summary>
    public static CliHost OfProcess(IReadOnlyList<string> arguments, StopSignals signals) => new()
    {
        Input = StandardDescriptors.IsInherited(StandardDescriptors.Input) ? Console.OpenStandardInput() : new ClosedStream("Standard input"),
        Output = StandardDescriptors.IsInherited(StandardDescriptors.Output) ? OpenOutput() : new ClosedStream("Standard output"),
        Error = MessageWriter.ForStandardError(),
        RawArguments = ProcessText.ReadArguments(arguments),
        OnCommandRunning = signals.OnCommandRunning,
        IsInputTerminal = !Console.IsInputRedirected,
        IsInputRedirected = Console.IsInputRedirected,
        IsOutputTerminal = !Console.IsOutputRedirected,
        IsErrorTerminal = !Console.IsErrorRedirected,
        Variable = ReadVariable,
        PrepareForLoad = CompleteSocketsInline,
    };

    private static string? ReadVariable(string name)
    {
        var value = Environment.GetEnvironmentVariable(name);
        return value is not null && ProcessText.FindInvalidVariables().Contains(name)
            ? throw new UsageException($"The environment variable {name} is not valid UTF-8.")
            : value;
    }

    // The console stream ignores a broken pipe, so a command would keep running without a reader. A file stream throws instead. But on a seekable file, a file
    // stream keeps its own position and would overwrite the output of other commands, so it is used only if the output cannot seek.
    private static Stream OpenOutput()
    {
        if (!OperatingSystem.IsWindows() && Console.IsOutputRedirected)
        {
            var output = new FileStream(new SafeFileHandle(StandardDescriptors.Output, ownsHandle: false), FileAccess.Write, bufferSize: 0);
            if (!output.CanSeek)
            {
                return output;
            }
        }

        return Console.OpenStandardOutput();
    }

    // A benchmark connection handles incoming data in microseconds and never blocks. Doing that on the socket event thread instead of the thread pool saves a
    // third of the processor time, which the benchmark shares with the store. The runtime reads the variable once, when it first waits for a socket. A value
    // that the user has set is kept.
    private static void CompleteSocketsInline()
    {
        const string name = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";
        if (Environment.GetEnvironmentVariable(name) is null)
        {
            Environment.SetEnvironmentVariable(name, "1");
        }
    }
}
