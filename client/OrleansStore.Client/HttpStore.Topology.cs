using System.Net;
using OrleansStore.Client.Http;
using OrleansStore.Client.Http.Requests;

namespace OrleansStore.Client;

/// <content>Datacenters that come and go while the store runs.</content>
public sealed partial class HttpStore
{
    /// <summary>Tells which datacenters the store has, and how far its buckets have followed.</summary>
    /// <param name="options">The deadline; null for the default one.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException">There was no answer before the deadline.</exception>
    public ValueTask<StoreTopology> GetTopologyAsync(CallOptions? options = null, CancellationToken cancellationToken = default) =>
        RunAsync(new TopologyCall(HttpMethod.Get, "/v1/topology", _options.MaxAnswerBytes), options, cancellationToken);

    /// <summary>
    /// Takes another datacenter in; start it with <see cref="StoreTopology.Join"/>. If the datacenter exists, the call only returns that text, and is
    /// refused if an option differs from what the datacenter has.
    /// </summary>
    /// <param name="name">The datacenter.</param>
    /// <param name="options">The details and the deadline; null for the defaults.</param>
    /// <param name="cancellationToken">Ends the waiting, not the change.</param>
    /// <returns>The topology that was agreed on. Buckets follow it by themselves, and repeating the call changes nothing more.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/> or <see cref="ErrorCode.Unsafe"/>: nothing changed. <see cref="ErrorCode.OutcomeUnknown"/>: ask again.</exception>
    public ValueTask<StoreTopology> AddDatacenterAsync(string name, TopologyChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        RunAsync(TopologyCall.Change(name, "add", options, _options.MaxAnswerBytes), options, cancellationToken);

    /// <summary>Gives a datacenter another weight or region.</summary>
    /// <inheritdoc cref="AddDatacenterAsync"/>
    public ValueTask<StoreTopology> SetDatacenterAsync(string name, TopologyChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        RunAsync(TopologyCall.Change(name, "set", options, _options.MaxAnswerBytes), options, cancellationToken);

    /// <summary>Moves the buckets of a datacenter to the others.</summary>
    /// <inheritdoc cref="AddDatacenterAsync"/>
    public ValueTask<StoreTopology> DrainDatacenterAsync(string name, TopologyChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        RunAsync(TopologyCall.Change(name, "drain", options, _options.MaxAnswerBytes), options, cancellationToken);

    /// <summary>Lets a drained datacenter take buckets again.</summary>
    /// <inheritdoc cref="AddDatacenterAsync"/>
    public ValueTask<StoreTopology> ResumeDatacenterAsync(string name, TopologyChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        RunAsync(TopologyCall.Change(name, "resume", options, _options.MaxAnswerBytes), options, cancellationToken);

    /// <summary>Takes a datacenter out of the store, after it was drained and its buckets have moved.</summary>
    /// <remarks>
    /// A datacenter cannot remove itself, so the request goes on to another endpoint. If the client knows none, the call fails with
    /// <see cref="ErrorCode.Unsafe"/>.
    /// </remarks>
    /// <inheritdoc cref="AddDatacenterAsync"/>
    public ValueTask<StoreTopology> RemoveDatacenterAsync(string name, TopologyChangeOptions? options = null, CancellationToken cancellationToken = default)
    {
        var (endpoints, first) = (_environment.Endpoints, CreateCall());
        return RemoveAsync();

        TopologyCall CreateCall()
        {
            var call = TopologyCall.Change(name, "remove", options, _options.MaxAnswerBytes);
            call.EndpointCount = _environment.Endpoints.Current.All.DistinctBy(static endpoint => endpoint.Location).Count();
            return call;
        }

        async ValueTask<StoreTopology> RemoveAsync()
        {
            try
            {
                return await RunAsync(first, options, cancellationToken).ConfigureAwait(false);
            }
            catch (StoreException) when (first.LacksOtherEndpoint && endpoints.Discovery is { } discovery)
            {
                // A new client is still searching for the other datacenters.
                await discovery.Searching.WaitAsync(cancellationToken).ConfigureAwait(false);
                return await RunAsync(CreateCall(), options, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Asks one datacenter whether it may be stopped, or replaced by an empty one, now. No other one can answer for it.</summary>
    /// <param name="datacenter">Its address.</param>
    /// <param name="options">The deadline; null for the default one.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>False where a bucket would lose its majority, or the datacenter cannot tell.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.Unavailable"/>: it did not answer.</exception>
    public async ValueTask<bool> IsOkToStopAsync(Uri datacenter, CallOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(datacenter);
        using var patience = new CancellationTokenSource(options?.Timeout ?? _options.Timeout, _environment.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(datacenter, "/health/ok-to-stop"));
        try
        {
            using var response = await _environment.Invoker.SendAsync(request, either.Token).ConfigureAwait(false);
            return response.StatusCode != HttpStatusCode.ServiceUnavailable && response.EnsureSuccessStatusCode().StatusCode == HttpStatusCode.OK;
        }
        catch (Exception reason) when ((TransportFailure.Is(reason) || reason is OperationCanceledException) && !cancellationToken.IsCancellationRequested)
        {
            throw new StoreException(ErrorCode.Unavailable, $"{datacenter.Authority} does not say whether it may be stopped: {reason.Message}", isTransient: true, reason);
        }
    }

    private ValueTask<StoreTopology> RunAsync(TopologyCall call, CallOptions? options, CancellationToken cancellationToken) =>
        new CallRun<StoreTopology>(Whole, call, options?.Timeout ?? _options.Timeout, cancellationToken).RunAsync();
}
