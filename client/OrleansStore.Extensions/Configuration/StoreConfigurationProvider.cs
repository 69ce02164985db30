using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Microsoft.Extensions.Configuration.Json;
using OrleansStore.Client;

namespace OrleansStore.Extensions.Configuration;

/// <summary>Loads a record with the framework's JSON parser, and loads it again whenever a watch reports a change.</summary>
/// <remarks>The watch only signals. Each version comes from a linearizable read under one gate, so the settings never return to an older version.</remarks>
[SuppressMessage("Usage", "CA2213", Justification = "The gate has no wait handle, and the watch may still use it after Dispose.")]
internal sealed class StoreConfigurationProvider : JsonStreamConfigurationProvider, IDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly byte[] NoSettings = "{}"u8.ToArray();

    private readonly StoreConfigurationSource _source;
    private readonly HttpStore _client;
    private readonly IStore _store;
    private readonly LastGoodCopy? _copy;
    private readonly SemaphoreSlim _gate = new(1);
    private readonly CancellationTokenSource _stop = new();
    private byte[]? _loaded;
    private bool _isWatching;

    public StoreConfigurationProvider(StoreConfigurationSource source)
        : base(new JsonStreamConfigurationSource())
    {
        _source = source;
        _client = new HttpStore(source.Connection.Apply(new StoreClientOptions()));
        _store = source.Connection.Select(_client);
        _copy = source.Options.KeepsCopy ? new LastGoodCopy(source) : null;
    }

    public override void Load()
    {
        try
        {
            RefreshAsync().GetAwaiter().GetResult();
        }
        catch (Exception error) when (_loaded is not null && IsTolerable(error))
        {
            Report("was not reloaded, so the settings stay as they are", error);
        }
        catch (Exception error) when (_loaded is null)
        {
            // The copy stands in only for a store that cannot be reached. It must not hide a deleted record, an invalid one or a refused credential.
            if (error is not StoreException { IsTransient: true } || !TryLoadCopy(error))
            {
                Dispose();
                throw;
            }
        }

        if (!_isWatching)
        {
            _isWatching = true;

            // The loop reports its own failures, and ends with the provider.
            _ = WatchAsync(_stop.Token);
        }
    }

    public void Dispose()
    {
        _stop.Cancel();
        _client.Dispose();
    }

    public override string ToString() => $"OrleansStore record '{_source.Key}'";

    private static bool IsTolerable(Exception error) =>
        error is InvalidDataException or StoreException { IsTransient: true } or StoreException { Code: ErrorCode.NotFound };

    private async Task WatchAsync(CancellationToken stop)
    {
        var request = WatchRequest.ForKey(_source.Key) with { IncludeValues = false };
        var isFailing = false;
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await foreach (var next in _store.WatchAsync(request, stop).ConfigureAwait(false))
                {
                    // The read after Open finds the changes that were made while no watch was running.
                    if (next.Kind is WatchEventKind.Open or WatchEventKind.Change)
                    {
                        await ReloadAsync().ConfigureAwait(false);
                        isFailing = false;
                    }
                }
            }
            catch (Exception error)
            {
                if (!isFailing && !stop.IsCancellationRequested)
                {
                    Report("cannot be watched, so the settings stay as they are until it can", error);
                }

                isFailing = true;
            }

            await Task.Delay(RetryDelay, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ReloadAsync()
    {
        try
        {
            if (await RefreshAsync().ConfigureAwait(false))
            {
                OnReload();
            }
        }
        catch (Exception error) when (error is InvalidDataException or StoreException { Code: ErrorCode.NotFound })
        {
            Report("was not reloaded, so the settings stay as they are", error);
        }
        catch (AggregateException error)
        {
            // For example, IOptionsMonitor throws here if the new settings fail their validation.
            Report("was reloaded, but a listener failed", error);
        }
    }

    /// <summary>Reads the record and loads it. Returns whether it has changed.</summary>
    private async Task<bool> RefreshAsync()
    {
        await _gate.WaitAsync(_stop.Token).ConfigureAwait(false);
        try
        {
            var item = await _store.GetAsync(_source.Key, options: null, _stop.Token).ConfigureAwait(false);
            if (item is null && !_source.Options.Optional)
            {
                // Otherwise the next outage would bring the deleted settings back. The same version is copied again if the record returns.
                ChangeCopy(static copy => copy.Delete());
                _loaded = _loaded is null ? null : [];
                throw new StoreException(ErrorCode.NotFound, $"There is no record '{_source.Key}'. Create it with `ostore edit`, or make it Optional.");
            }

            var json = item?.Value.ToArray() ?? NoSettings;
            if (_loaded is [_, ..] && json.AsSpan().SequenceEqual(_loaded))
            {
                return false;
            }

            Parse(json, $"Record '{_source.Key}'");
            ChangeCopy(copy => copy.Write(json));
            return true;
        }
        finally
        {
            _gate.Release();
        }
    }

    private void Parse(byte[] json, string origin)
    {
        try
        {
            Load(new MemoryStream(json));
            _loaded = json;
        }
        catch (Exception error) when (error is JsonException or FormatException or InvalidOperationException)
        {
            throw new InvalidDataException($"{origin} is not a valid JSON configuration. {error.Message}", error);
        }
    }

    private void ChangeCopy(Action<LastGoodCopy> change)
    {
        try
        {
            if (_copy is not null)
            {
                change(_copy);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Report($"has changed, but its copy in {_copy!.FilePath} was not updated", error);
        }
    }

    private bool TryLoadCopy(Exception cause)
    {
        try
        {
            if (_copy?.Read() is not { } json)
            {
                return false;
            }

            Parse(json, $"The file {_copy.FilePath}");
            Report($"was not loaded, so the settings come from the copy in {_copy.FilePath}", cause);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            Report("was not loaded, and its copy cannot be used", error);
            return false;
        }
    }

    private void Report(string consequence, Exception cause) =>
        _source.Options.OnError(new InvalidOperationException($"The configuration '{_source.Key}' {consequence}. {cause.Message}", cause));
}
