using Microsoft.Win32.SafeHandles;
using OrleansStore.Cli.Processes;

namespace OrleansStore.Cli;

/// <summary>What the command line has of the outside: standard streams, environment, clock.</summary>
internal sealed class CliHost
{
    /// <summary>The <see cref="Exception.HResult"/> of an <see cref="IOException"/> that says that nobody reads a pipe any more: EPIPE.</summary>
    public const int BrokenPipe = 32;

    /// <summary>Standard input.</summary>
    public required Stream Input { get; init; }

    /// <summary>Results go here, byte by byte; not closed.</summary>
    public required Stream Output { get; init; }

    /// <summary>Messages and progress go here; not closed.</summary>
    public required TextWriter Error { get; init; }

    /// <summary>Whether a person types <see cref="Input"/>.</summary>
    public bool IsInputTerminal { get; init; }

    /// <summary>Whether <see cref="Input"/> is a pipe or a file, so that a value can come from there unasked.</summary>
    public bool IsInputRedirected { get; init; }

    /// <summary>Whether a person looks at <see cref="Output"/>.</summary>
    public bool IsOutputTerminal { get; init; }

    /// <summary>Whether a person looks at <see cref="Error"/>: then progress is shown.</summary>
    public bool IsErrorTerminal { get; init; }

    /// <summary>Reads an environment variable; null where it is not set.</summary>
    public Func<string, string?> Variable { get; init; } = static _ => null;

    /// <summary>The arguments as the operating system passed them, or null if they did not come from the operating system.</summary>
    public IReadOnlyList<byte[]>? RawArguments { get; init; }

    /// <summary>Called with true before a command starts under a lock, and with false after it has ended.</summary>
    public Action<bool> OnCommandRunning { get; init; } = static _ => { };

    /// <summary>Called before the first connection of a benchmark over plain HTTP: sets the process up for many connections with little work for each.</summary>
    public Action PrepareForLoad { get; init; } = static () => { };

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>How long endpoints have to say why a command failed.</summary>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The host that a process is.</summary>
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

    // The console's own stream takes a write into a broken pipe for done, and a command would go on for nobody; a file stream throws. But in a file that one would keep a position of its own, and
    // overwrite what other commands write there.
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

    // What a connection of a benchmark does when something arrives takes microseconds and never blocks: done by the thread that saw it arrive, instead of being handed to a thread of the
    // pool, it costs a third less of the processor that is shared with the store. The runtime reads this once, when it first waits for a socket; whoever has set it otherwise is obeyed.
    private static void CompleteSocketsInline()
    {
        const string name = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";
        if (Environment.GetEnvironmentVariable(name) is null)
        {
            Environment.SetEnvironmentVariable(name, "1");
        }
    }
}
