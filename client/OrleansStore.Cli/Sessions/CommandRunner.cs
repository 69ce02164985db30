using System.CommandLine;
using OrleansStore.Cli.Endpoints;
using OrleansStore.Client;

namespace OrleansStore.Cli.Sessions;

/// <summary>Runs a command in its own session, and converts its result or exception to an exit code and a message.</summary>
internal sealed class CommandRunner(CliHost host, GlobalOptions globals)
{
    public delegate Task<ExitCode> Body(CliSession session, ParseResult arguments, CancellationToken cancellationToken);

    /// <summary>Runs a command. One that does not connect ignores tokens and certificates, whose files it may be about to create.</summary>
    public async Task<int> RunAsync(ParseResult arguments, Body body, bool connects, CancellationToken cancellationToken)
    {
        CliSession? session = null;
        try
        {
            var endpoints = globals.ResolveEndpoints(arguments, host);
            session = new CliSession(
                host,
                endpoints,
                globals.Output.Read(arguments),
                globals.Timeout.Read(arguments),
                arguments.GetValue(globals.Namespace))
            {
                TypedEndpoints = arguments.GetValue(globals.Endpoints),
                Keyspace = arguments.GetValue(globals.Keyspace) ?? (host.Variable(GlobalOptions.KeyspaceVariable) is { Length: > 0 } set ? set : null),
                Security = connects ? globals.Security.Read(arguments, host, endpoints) : ConnectionSecurity.None,
                PageTimeout = arguments.GetValue(globals.Timeout) ?? GlobalOptions.DefaultPageTimeout,
                BulkTimeout = arguments.GetValue(globals.Timeout) ?? CallOptions.MaxTimeout,
            };
            var exit = await body(session, arguments, cancellationToken);
            session.Flush();
            return (int)exit;
        }
        catch (StoreException e)
        {
            return await ReportAsync(await Failures.ExplainAsync(e, session!));
        }
        catch (Exception e) when (Describe(e, cancellationToken) is { } failure)
        {
            return await ReportAsync(failure);
        }
        finally
        {
            session?.Dispose();
        }

        Task<int> ReportAsync(Failure reason) => reason.ReportAsync(host, globals.Output.Read(arguments) == OutputFormat.Json);
    }

    /// <summary>Returns the failure that an expected exception stands for, or null for any other exception.</summary>
    private static Failure? Describe(Exception exception, CancellationToken cancellationToken) => exception switch
    {
        FailureException known => known.Failure,
        UsageException => new(ExitCode.Usage, "usage", exception.Message),

        // The client library rejects invalid input itself, such as oversized values and malformed addresses.
        ArgumentException invalid => new(ExitCode.Usage, "usage", WithoutParameter(invalid)),
        OperationCanceledException when cancellationToken.IsCancellationRequested => new(ExitCode.Failed, "cancelled", "Cancelled."),
        IOException { HResult: not CliHost.BrokenPipe } or UnauthorizedAccessException => new(ExitCode.Failed, "file", exception.Message),
        _ => null,
    };

    // The name of a C# parameter means nothing to the user of a command line.
    private static string WithoutParameter(ArgumentException e) => e.Message.Replace($" (Parameter '{e.ParamName}')", "", StringComparison.Ordinal);
}
