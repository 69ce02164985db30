using System.Net.Sockets;
using System.Text;
using Npgsql;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Orleans.State;

namespace OrleansStore.Cli.GrainState;

/// <summary>Copies the rows of Orleans' ADO.NET provider to the keys at which the storage provider of this store looks for them.</summary>
/// <remarks>
/// A marker record says whether the import is complete, and the provider refuses to report a missing state until it is. No grain can therefore have moved a row
/// of an incomplete import, and repeating that import is safe. Repeating a complete one could restore cleared state, so it is refused.
/// </remarks>
internal sealed class AdoNetImport(CliSession session, AdoNetSource source, int callers)
{
    private const string Incomplete = "incomplete";
    private const string NothingChanged = "Nothing was imported.";

    private long _states;
    private long _bytes;

    private IStore Store => session.Store;

    public async Task<ExitCode> RunAsync(CancellationToken cancellationToken)
    {
        await using var table = new AdoNetTable(source.ConnectionString);
        try
        {
            await table.OpenAsync(cancellationToken);
            var services = Select(await table.CountAsync(cancellationToken));
            foreach (var (service, _) in services)
            {
                await CheckAsync(table, service, cancellationToken);
            }

            var work = CopyAsync(table, [.. services.Select(static found => found.Service)], cancellationToken);
            await new ProgressDisplay(session.Host).ShowAsync("importing states", services.Sum(static found => found.States), () => _states, work);
            await work;
            Report(services);
            return ExitCode.Ok;
        }
        catch (Exception error) when (error is NpgsqlException or SocketException)
        {
            var hint = error is PostgresException { SqlState: PostgresErrorCodes.UndefinedTable }
                ? "Name the database of the ADO.NET provider. If the table OrleansStorage is in another schema, add Search Path=SCHEMA."
                : "Correct the cause and run the command again.";
            throw new FailureException(new Failure(ExitCode.Failed, "database", $"The database cannot be read. {error.Message}", hint));
        }
    }

    private List<(string Service, long States)> Select(List<(string Service, long States)> all)
    {
        var selected = all.FindAll(found => source.Service is null || found.Service == source.Service);
        var message = all.Count == 0 ? "The table OrleansStorage has no grain state."
            : $"The table OrleansStorage has no state of '{source.Service}', only of: {string.Join(", ", all.Select(static found => found.Service))}.";
        return selected.Count > 0 ? selected : throw new FailureException(ErrorCode.NotFound, message, NothingChanged);
    }

    private async Task CheckAsync(AdoNetTable table, string service, CancellationToken cancellationToken)
    {
        if (await table.FindDuplicateAsync(service, cancellationToken) is { } duplicate)
        {
            throw new FailureException(
                new Failure(ExitCode.Failed, "database", $"The service '{service}' has several rows with {duplicate}. Delete all but one.", NothingChanged));
        }

        // A tilde sorts after every character of an encoded grain type, so the marker comes first only if no grain has state.
        var layout = new StateLayout(service, source.Provider);
        var first = await Store.ScanAsync(ScanOptions.OfPrefix(layout.Prefix) with { PageSize = 1 }, cancellationToken).FirstOrDefaultAsync(cancellationToken);
        if (first is not null && (first.Key.GetText(), first.GetText()) != (layout.ImportMarker, Incomplete))
        {
            throw new FailureException(
                ErrorCode.PreconditionFailed,
                $"The store already has grain state under {layout.Prefix}. {NothingChanged}",
                "Choose another --provider or --service. To discard that state, delete the records and files with its prefix.");
        }
    }

    private async Task CopyAsync(AdoNetTable table, List<string> services, CancellationToken cancellationToken)
    {
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = callers, CancellationToken = cancellationToken };
        var layouts = services.ConvertAll(service => new StateLayout(service, source.Provider));
        await MarkAsync(layouts, Incomplete, cancellationToken);
        foreach (var (service, layout) in services.Zip(layouts))
        {
            // An earlier attempt may have copied states that were cleared since.
            await Store.DeletePrefixAsync(Encoding.UTF8.GetBytes(layout.ImportMarker + "/"), options: null, cancellationToken);
            await Parallel.ForEachAsync(table.ReadAsync(service, cancellationToken), parallel, async (row, token) =>
            {
                await WriteAsync(layout.ImportedKey(row.StateName, row.N0, row.N1, row.Extension), row.Payload, token);
                Interlocked.Increment(ref _states);
                Interlocked.Add(ref _bytes, row.Payload.Length);
            });
        }

        await MarkAsync(layouts, StateLayout.ImportComplete, cancellationToken);
    }

    private async Task MarkAsync(List<StateLayout> layouts, string text, CancellationToken cancellationToken)
    {
        foreach (var layout in layouts)
        {
            await PutAsync(layout.ImportMarker, Encoding.ASCII.GetBytes(text), "text/plain", cancellationToken);
        }
    }

    private async Task WriteAsync(string key, byte[] payload, CancellationToken cancellationToken)
    {
        if (payload.Length <= StoreLimits.DefaultMaxValueBytes)
        {
            await PutAsync(key, payload, StateLayout.InlineContentType, cancellationToken);
            return;
        }

        var id = Guid.NewGuid().ToString("N");
        var metadata = new Dictionary<string, string> { [StateLayout.FileIdName] = id };
        await Store.Files.WriteAsync(key, payload, new FileWriteOptions { Metadata = metadata, TimeToLive = Timeout.InfiniteTimeSpan }, cancellationToken);
        await PutAsync(key, Encoding.ASCII.GetBytes(id), StateLayout.FileContentType, cancellationToken);
    }

    private async Task PutAsync(string key, byte[] value, string contentType, CancellationToken cancellationToken) =>
        await Store.CommitAsync(Transaction.Of(Operation.Put(key, value, contentType, Expiry.Permanent)), options: null, cancellationToken).ThrowIfNotApplied();

    private void Report(List<(string Service, long States)> services)
    {
        if (!session.IsJson)
        {
            session.WriteLines(services.Select(found =>
                TerminalText.Plain($"imported {found.States} states of the service '{found.Service}' for the provider '{source.Provider}'")));
            return;
        }

        session.WriteJson(json =>
        {
            json.WriteNumber("states", _states);
            json.WriteNumber("bytes", _bytes);
            json.WriteString("provider", source.Provider);
            json.WriteStartObject("services");
            services.ForEach(found => json.WriteNumber(found.Service, found.States));
            json.WriteEndObject();
        });
    }
}
