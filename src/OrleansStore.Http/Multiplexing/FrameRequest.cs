using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using OrleansStore.Contract.Multiplexing;
using OrleansStore.Http.Collections;
using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Multiplexing;

/// <summary>A request that arrived in a frame, as the features from which ASP.NET Core makes an <see cref="HttpContext"/>.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and a cancellation may arrive after the request has ended.")]
internal sealed class FrameRequest : HttpRequestFeature, IRequestBodyPipeFeature, IHttpRequestLifetimeFeature, IHttpRequestIdentifierFeature
{
    private readonly CancellationTokenSource _aborted = new();
    private readonly RequestOrigin _origin;
    private readonly Action _abortConnection;

    /// <summary>Reads a request. It keeps no reference to the frame.</summary>
    /// <exception cref="InvalidDataException">The frame is invalid.</exception>
    public FrameRequest(in Frame frame, RequestOrigin origin, Action abortConnection)
    {
        (Id, Bytes, _origin, _abortConnection) = (frame.Id, frame.Payload.Length, origin, abortConnection);
        var head = new HeadReader(frame.Payload.Span);
        (Method, RawTarget) = head.ReadRequestLine();
        while (head.TryReadHeader(out var name, out var value))
        {
            Headers.Append(name, value);
        }

        origin.ApplyCredential(Headers);
        Headers.ContentLength = head.Body.Length;
        Reader = PipeReader.Create(new ReadOnlySequence<byte>(head.Body.ToArray()));
        (Protocol, Scheme, RequestAborted) = (Frame.Protocol, origin.Scheme, _aborted.Token);
    }

    public uint Id { get; }

    /// <summary>The size of its frame's payload.</summary>
    public int Bytes { get; }

    /// <summary>Whether the request is for one key, a transaction or a query. Others may stream or wait for long, so they need plain HTTP.</summary>
    public bool IsCarried => RequestTarget.Parse(RawTarget) is var target
        && (KeyRequest.NamesOneKey(target, Method) || target.Path is "/v1/txn" || CollectionTarget.IsQuery(target));

    /// <summary>Whether the request changes nothing.</summary>
    public bool IsRead => HttpMethods.IsGet(Method) || (HttpMethods.IsPost(Method) && CollectionTarget.IsQuery(RequestTarget.Parse(RawTarget)));

    public PipeReader Reader { get; }

    public CancellationToken RequestAborted { get; set; }

    public string TraceIdentifier { get => field ??= $"{_origin.TraceIdentifier}:{Id}"; set; }

    public HttpContext CreateContext(FrameResponse response)
    {
        var features = new FeatureCollection(_origin.Features);
        features.Set<IHttpRequestFeature>(this);
        features.Set<IRequestBodyPipeFeature>(this);
        features.Set<IHttpRequestLifetimeFeature>(this);
        features.Set<IHttpRequestIdentifierFeature>(this);
        features.Set<IHttpResponseFeature>(response);
        features.Set<IHttpResponseBodyFeature>(response);
        return new DefaultHttpContext(features);
    }

    /// <summary>Tells the handler that the client no longer waits. The handler's callbacks do not run on the calling thread.</summary>
    public void Cancel() => _ = _aborted.CancelAsync();

    /// <summary>Closes the whole connection. A handler aborts only if the client has stopped reading, which affects all requests.</summary>
    public void Abort() => _abortConnection();
}
