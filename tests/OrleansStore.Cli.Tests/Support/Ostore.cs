using System.Globalization;

namespace OrleansStore.Cli.Tests.Support;

/// <summary>Runs commands in this process, on endpoints of their own.</summary>
internal sealed class Ostore(params IEnumerable<Uri> endpoints)
{
    private readonly string _endpoints = string.Join(',', endpoints);

    /// <summary>Whether standard error and output are shown to a person.</summary>
    public bool IsTerminal { get; init; }

    /// <summary>Whether input comes through a pipe that nobody has named.</summary>
    public bool IsPiped { get; init; }

    /// <summary>The clock of commands. With <see cref="SteppedTime"/> no request comes too late.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The value of <c>OSTORE_LOCK</c>, as under <c>ostore lock</c>; null for none.</summary>
    public string? Locks { get; init; }

    /// <summary>Gets all of standard error so far, whenever the command has added text to it.</summary>
    public Action<string>? OnErrors { get; init; }

    /// <summary>The standard output of the only command that is run; null for a new one each time.</summary>
    public MemoryStream? Output { get; init; }

    /// <summary>Further environment variables.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    public Task<CliResult> RunAsync(params string[] arguments) => RunAsync([], CancellationToken.None, arguments);

    public Task<CliResult> RunAsync(byte[] input, CancellationToken cancellationToken, params string[] arguments) =>
        RunAsync(new MemoryStream(input), cancellationToken, arguments);

    public async Task<CliResult> RunAsync(Stream input, CancellationToken cancellationToken, params string[] arguments)
    {
        using var output = Output ?? new MemoryStream();
        using var errors = new ObservedWriter(OnErrors);
        var host = new CliHost
        {
            Input = input,
            Output = output,
            Error = errors,
            IsInputTerminal = IsTerminal,
            IsInputRedirected = IsPiped,
            IsOutputTerminal = IsTerminal,
            IsErrorTerminal = IsTerminal,
            Variable = name => name == "OSTORE_ENDPOINTS" ? _endpoints : name == "OSTORE_LOCK" ? Locks : Variables.GetValueOrDefault(name),
            Time = Time,

            // On a busy machine even a refusal takes seconds.
            ProbeTimeout = TimeSpan.FromMinutes(1),
        };

        // A store beside which everything else is tested may need longer than the few seconds that people are content with.
        string[] patient = _endpoints.Length == 0 || arguments.Contains("--timeout") ? arguments : [.. arguments, "--timeout", "60s"];
        var exit = await CliApplication.RunAsync(patient, host, cancellationToken);
        return new CliResult(exit, output.ToArray(), errors.ToString());
    }

    private sealed class ObservedWriter(Action<string>? observe) : StringWriter(CultureInfo.InvariantCulture)
    {
        public override void Write(string? value)
        {
            base.Write(value);
            observe?.Invoke(ToString());
        }
    }
}
