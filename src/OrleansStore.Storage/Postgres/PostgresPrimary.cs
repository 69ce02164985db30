using System.Globalization;
using System.Net;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace OrleansStore.Storage.Postgres;

/// <summary>Finds the server that accepts writes, and keeps all connections of a silo on it.</summary>
/// <remarks>
/// Only the claim's connection chooses a server. All others connect to <see cref="Current"/> and refuse any other, so they never wait for a host that is
/// silent, and never write to a server on which the claim is not renewed.
/// </remarks>
internal sealed partial class PostgresPrimary
{
    private static readonly TimeSpan SlowLookup = TimeSpan.FromSeconds(1.5);

    private readonly string _connectionString;
    private readonly PostgresHost[] _hosts;
    private readonly string _setUp;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile PostgresTarget _current;

    public PostgresPrimary(PostgresOptions options, TimeProvider time, ILogger logger)
    {
        var settings = PostgresConnectionText.Parse(options.ConnectionString);
        (_connectionString, _hosts, _time, _logger) = (options.ConnectionString, PostgresConnectionText.HostsOf(settings), time, logger);
        _current = new PostgresTarget(_hosts[0], address: null, startedAt: null);
        Name = PostgresConnectionText.Describe(settings);
        WaitTimeout = settings.Timeout > 0 ? TimeSpan.FromSeconds(settings.Timeout) : Timeout.InfiniteTimeSpan;

        // The first setting ensures that a confirmed commit is on disk, regardless of the server's or the login's defaults. A stronger setting is kept. The
        // timeouts ensure that a silo that disappears during a transaction holds its locks no longer than its claim, because other silos must wait for those
        // locks before they can delete the expired claim.
        var milliseconds = (long)options.Database.ClaimDuration.TotalMilliseconds;
        _setUp = string.Create(CultureInfo.InvariantCulture, $"""
            SELECT CASE WHEN current_setting('transaction_read_only') = 'off' THEN pg_postmaster_start_time() END,
                CASE WHEN current_setting('synchronous_commit') IN ('off', 'local', 'remote_write') THEN set_config('synchronous_commit', 'on', false) END,
                set_config('idle_in_transaction_session_timeout', '{milliseconds}', false), set_config('tcp_user_timeout', '{milliseconds}', false)
            """);
    }

    /// <summary>A description of the database, without secrets.</summary>
    public string Name { get; }

    /// <summary>How long to wait for the lookup of a name, or for a free connection of a pool.</summary>
    public TimeSpan WaitTimeout { get; }

    public PostgresTarget Current => _current;

    /// <summary>Opens the claim's connection on the first host that accepts writes, beginning with the current one. Only one caller at a time.</summary>
    public async Task<(NpgsqlConnection Connection, PostgresTarget Target)> FindAsync(TimeSpan statementTimeout, CancellationToken cancellationToken)
    {
        List<(PostgresHost Host, Exception Reason)> failures = [];
        foreach (var host in _hosts.OrderBy(host => host != _current.Host).ToArray())
        {
            try
            {
                return await ConnectToAnyAsync(host, await ChooseAddressesAsync(host, cancellationToken), statementTimeout, cancellationToken);
            }
            catch (Exception exception) when (_hosts.Length > 1 && PostgresErrors.IsKnown(exception))
            {
                failures.Add((host, exception));
            }
        }

        // A refusal is final only if every host refuses. One that is down may be the primary.
        throw failures.TrueForAll(failure => !PostgresErrors.Translate(failure.Reason, Name).IsTransient)
            ? failures[0].Reason
            : new IOException(string.Join("; ", failures.Select(static failure => $"{failure.Host}: {failure.Reason.GetBaseException().Message}")));
    }

    /// <summary>Opens a dedicated connection to the current server.</summary>
    public async Task<(NpgsqlConnection Connection, PostgresTarget Target)> OpenAsync(TimeSpan statementTimeout, CancellationToken cancellationToken)
    {
        var target = _current;
        return ((await ConnectAsync(target, statementTimeout, cancellationToken)).Connection, target);
    }

    /// <summary>Creates a pool of connections to a server. The caller owns it.</summary>
    public NpgsqlDataSource CreatePool(PostgresTarget target, TimeSpan statementTimeout, int size) =>
        new NpgsqlDataSourceBuilder(PostgresConnectionText.ForStore(_connectionString, target, statementTimeout, size))
            .UseSslClientAuthenticationOptionsCallback(target.SetTlsName)
            .UsePhysicalConnectionInitializer(
                connection =>
                {
                    using var command = new NpgsqlCommand(_setUp, connection);
                    Admit(target, command.ExecuteScalar());
                },
                async connection => Admit(target, await PostgresSchema.ScalarAsync(connection, _setUp, CancellationToken.None)))
            .Build();

    private async Task<(NpgsqlConnection Connection, DateTime StartedAt)> ConnectAsync(
        PostgresTarget target, TimeSpan statementTimeout, CancellationToken cancellationToken)
    {
        var connection = new NpgsqlConnection(PostgresConnectionText.ForStore(_connectionString, target, statementTimeout, poolSize: 0))
        {
            SslClientAuthenticationOptionsCallback = target.SetTlsName,
        };
        try
        {
            await connection.OpenAsync(cancellationToken);
            return (connection, Admit(target, await PostgresSchema.ScalarAsync(connection, _setUp, cancellationToken)));
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    private static DateTime Admit(PostgresTarget target, object? setUpResult) =>
        setUpResult is not DateTime startedAt ? throw new IOException("the server is a standby or read-only, so it accepts no writes")
        : target.StartedAt is { } expected && expected != startedAt ? throw target.Ended()
        : startedAt;

    // Npgsql counts the lookup towards the timeout of a connection, which must be short, so a slow name server would prevent every connection. Otherwise
    // Npgsql gets the name, because Kerberos and the password file depend on it.
    private async Task<IPAddress?[]> ChooseAddressesAsync(PostgresHost host, CancellationToken cancellationToken)
    {
        if (host.IsSocket || IPAddress.TryParse(host.Name, out _))
        {
            return [null];
        }

        // The asynchronous method would queue behind all other lookups of this name.
        return await Task.Factory.StartNew(LookUp, cancellationToken, TaskCreationOptions.DenyChildAttach, TaskScheduler.Default)
            .WaitAsync(WaitTimeout, _time, cancellationToken);

        IPAddress?[] LookUp()
        {
            var begun = _time.GetTimestamp();
            var addresses = Dns.GetHostAddresses(host.Name);
            return _time.GetElapsedTime(begun) < SlowLookup || addresses.Length == 0 ? [null] : [.. addresses];
        }
    }

    private async Task<(NpgsqlConnection Connection, PostgresTarget Target)> ConnectToAnyAsync(
        PostgresHost host, IPAddress?[] addresses, TimeSpan statementTimeout, CancellationToken cancellationToken)
    {
        try
        {
            var (connection, startedAt) = await ConnectAsync(new PostgresTarget(host, addresses[0], startedAt: null), statementTimeout, cancellationToken);
            return (connection, MoveTo(new PostgresTarget(host, addresses[0], startedAt)));
        }
        catch (Exception exception) when (addresses.Length > 1 && PostgresErrors.IsKnown(exception) && exception is not PostgresException)
        {
            return await ConnectToAnyAsync(host, addresses[1..], statementTimeout, cancellationToken);
        }
    }

    private PostgresTarget MoveTo(PostgresTarget found)
    {
        var former = _current;
        if ((former.Host, former.StartedAt) == (found.Host, found.StartedAt) && Equals(former.Address, found.Address))
        {
            return former;
        }

        _current = found;
        former.End();
        if (former.StartedAt is { } formerStart && formerStart != found.StartedAt)
        {
            LogMoved(_logger, Name, found.Host);
        }

        return found;
    }

    [LoggerMessage(25, LogLevel.Information, "The server of {Database} was restarted or replaced. All connections now use the primary at {Host}")]
    private static partial void LogMoved(ILogger logger, string database, PostgresHost host);
}
