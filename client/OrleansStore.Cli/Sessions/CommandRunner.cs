using System.CommandLine;
using OrleansStore.Cli.Rendering;

namespace OrleansStore.Cli.Sessions;

/// <summary>Runs a command in its own session, and converts its result or exception to an exit code and a message.</summary>
internal sealed class CommandRunner(CliHost host, GlobalOptions globals)
{
    public delegate Task<ExitCode> Body(CliSession session, ParseResult arguments, CancellationToken cancellationToken);

    public async Task<int> RunAsync(ParseResult arguments, Body body, CancellationToken cancellationToken)
    {
        CliSession? session = null;
        try
        {
            session = new CliSession(
                host,
                globals.ResolveEndpoints(arguments, host),
                globals.Output.Read(arguments),
                globals.Timeout.Read(arguments),
                arguments.GetValue(globals.Namespace))
            {
                TypedEndpoints = arguments.GetValue(globals.Endpoints),
                Keyspace = arguments.GetValue(globals.Keyspace) ?? (host.Variable(GlobalOptions.KeyspaceVariable) is { Length: > 0 } set ? set : null),
                Proxy = globals.ReadProxy(arguments, host),
                PageTimeout = globals.Timeout.IsGiven(arguments) ? globals.Timeout.Read(arguments) : GlobalOptions.DefaultPageTimeout,
            };
            var exit = await body(session, arguments, cancellationToken);
            session.Flush();
            return (int)exit;
        }
        catch (UsageException e)
        {
            return (int)await TellAsync(arguments, new Failure(ExitCode.Usage, "usage", e.Message));
        }
        catch (ArgumentException e)
        {
            // The client library rejects invalid input itself, such as oversized values and malformed addresses.
            return (int)await TellAsync(arguments, new Failure(ExitCode.Usage, "usage", WithoutParameter(e)));
        }
        catch (FailureException e)
        {
            return (int)await TellAsync(arguments, e.Failure);
        }
        catch (StoreException e)
        {
            return (int)await TellAsync(arguments, await Failures.ExplainAsync(e, session!));
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return (int)await TellAsync(arguments, new Failure(ExitCode.Failed, "cancelled", "Cancelled."));
        }
        catch (Exception e) when (e is IOException { HResult: not CliHost.BrokenPipe } or UnauthorizedAccessException)
        {
            return (int)await TellAsync(arguments, new Failure(ExitCode.Failed, "file", e.Message));
        }
        finally
        {
            session?.Dispose();
        }
    }

    private async Task<ExitCode> TellAsync(ParseResult arguments, Failure failure)
    {
        if (globals.Output.Read(arguments) == OutputFormat.Json)
        {
            await host.Error.WriteLineAsync(failure.ToJson());
            return failure.Exit;
        }

        await host.Error.WriteLineAsync($"ostore: {TerminalText.PlainLines(failure.Message)}");
        if (failure.Hint is not null)
        {
            await host.Error.WriteLineAsync(TerminalText.Plain(failure.Hint));
        }

        return failure.Exit;
    }

    // The name of a C# parameter means nothing to the user of a command line.
    private static string WithoutParameter(ArgumentException e)
    {
        var suffix = $" (Parameter '{e.ParamName}')";
        return e.Message.Replace(suffix, "", StringComparison.Ordinal);
    }
}
