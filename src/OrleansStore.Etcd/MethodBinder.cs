using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Gateway;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Problems;
using OrleansStore.Service.Pooling;

namespace OrleansStore.Etcd;

/// <summary>Connects a handler to gRPC and to the JSON gateway. It finds the method in the <c>.proto</c> file of the request type.</summary>
/// <remarks>
/// Every method is bound as if both sides streamed, which is the same on the wire. The request is then read after the caller has been admitted, so a stranger
/// cannot make the server buffer it.
/// </remarks>
internal static class MethodBinder
{
    private const int MaxPublicBytes = 4096;

    public static EtcdMethod Unary<TRequest, TResponse>(Func<EtcdCall, TRequest, ValueTask<TResponse>> handler, CallKind kind, params string[] paths)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage<TResponse>, new()
    {
        var method = Find<TRequest, TResponse>(isStream: false);
        Func<EtcdCall, Task> serveGrpc = call => ServeAsync(call, isJson: false), serveJson = call => ServeAsync(call, isJson: true);
        return new(
            paths,
            IsStream: false,
            grpc => grpc.AddDuplexStreamingMethod(
                method, [], (runner, _, _, call) => runner.CallAsync(method.Name, kind, call.GetHttpContext(), call.Deadline, serveGrpc)),
            (runner, http) => runner.CallAsync(method.Name, kind, http, DateTime.MaxValue, serveJson));

        async Task ServeAsync(EtcdCall call, bool isJson)
        {
            var exchange = call.Exchange;
            var response = await handler(call, await ReadOneAsync<TRequest>(exchange, isJson));
            var size = response.CalculateSize();

            // A slow reader must not hold anything that writers need.
            exchange.Leave();
            exchange.Body.Release();
            if (size > AnswerLease.FreeBytes)
            {
                exchange.Answer.Cover(size, mayRefuse: !exchange.IsProposed);
            }

            await (isJson ? JsonExchange.SendAsync(exchange, response, size, isStream: false) : GrpcFrames.SendAsync(exchange, response, size, isLast: true));
        }
    }

    public static EtcdMethod ServerStream<TRequest, TResponse>(Func<EtcdCall, TRequest, Func<TResponse, Task>, Task> handler, params string[] paths)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage<TResponse>, new() =>
        Duplex<TRequest, TResponse>(
            async (call, stream) => await handler(call, await stream.Requests.FirstOrDefaultAsync(call.Ended) ?? new TRequest(), stream.SendAsync), paths);

    public static EtcdMethod Duplex<TRequest, TResponse>(Func<EtcdCall, MessageStream<TRequest, TResponse>, Task> handler, params string[] paths)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage<TResponse>, new()
    {
        // The deadline of a stream is not passed on, because each of its requests to the store gets the whole timeout.
        var method = Find<TRequest, TResponse>(isStream: true);
        return new(
            paths,
            IsStream: true,
            grpc => grpc.AddDuplexStreamingMethod(method, [], (runner, requests, _, call) =>
                runner.CallAsync(method.Name, CallKind.Long, call.GetHttpContext(), DateTime.MaxValue, each => ServeGrpcAsync(each, requests))),
            (runner, http) => runner.CallAsync(method.Name, CallKind.Long, http, DateTime.MaxValue, ServeJsonAsync));

        Task ServeGrpcAsync(EtcdCall call, IAsyncStreamReader<TRequest> requests) =>
            handler(call, new(ReadAllAsync(requests), next => GrpcFrames.SendAsync(call.Exchange, next, next.CalculateSize(), isLast: false)));

        Task ServeJsonAsync(EtcdCall call) => handler(
            call, new(JsonExchange.ReadAllAsync<TRequest>(call.Http), next => JsonExchange.SendAsync(call.Exchange, next, next.CalculateSize(), true)));
    }

    /// <summary>Reads the only request of a call within the budget for bodies, and then admits the call.</summary>
    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    private static async ValueTask<T> ReadOneAsync<T>(EtcdRequest exchange, bool isJson)
        where T : IMessage, new()
    {
        var isPublic = exchange.Kind == CallKind.Public;
        var maxBytes = isPublic ? MaxPublicBytes : isJson ? JsonExchange.MaxBodyBytes : GrpcFrames.HeaderBytes + EtcdLimits.MaxMessageBytes;
        var (body, problem) = await BodyReader.ReadAsync(exchange, maxBytes, exchange.Facade.Options.StalledAnswerTimeout);
        if (problem is not null)
        {
            throw problem.Type == ProblemTypes.Throttled ? EtcdErrors.TooManyRequests()
                : problem.Type.Status != StatusCodes.Status413PayloadTooLarge ? EtcdErrors.Of(StatusCode.Unavailable, "The request did not arrive in full.")
                : isJson || isPublic ? EtcdErrors.RequestTooLarge()
                : GrpcFrames.TooLarge();
        }

        var request = !isJson ? GrpcFrames.Parse<T>(exchange, body, maxBytes) : body.Length == 0 ? new T() : JsonExchange.Parse<T>(new(body));
        if (exchange.Kind == CallKind.Short)
        {
            exchange.Admit();
        }
        else
        {
            // A lock or a campaign may wait for ever, and must not keep writers from the budget.
            exchange.Body.Release();
        }

        return request;
    }

    private static async IAsyncEnumerable<T> ReadAllAsync<T>(
        IAsyncStreamReader<T> requests, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        while (await requests.MoveNext(cancellationToken))
        {
            yield return requests.Current;
        }
    }

    private static Method<TRequest, TResponse> Find<TRequest, TResponse>(bool isStream)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage<TResponse>, new()
    {
        var (input, output) = (new TRequest().Descriptor, new TResponse().Descriptor);
        var found = input.File.Services.SelectMany(static service => service.Methods)
            .Single(each => each.InputType == input && each.OutputType == output && each.IsServerStreaming == isStream);
        return new(MethodType.DuplexStreaming, found.Service.FullName, found.Name, MarshallerOf<TRequest>(), MarshallerOf<TResponse>());
    }

    private static Marshaller<T> MarshallerOf<T>()
        where T : class, IMessage<T>, new()
    {
        var parser = (MessageParser<T>)new T().Descriptor.Parser;
        return new Marshaller<T>(
            static (_, _) => throw new NotSupportedException($"Responses are written by {nameof(GrpcFrames)}."),
            context =>
            {
                try
                {
                    return parser.ParseFrom(context.PayloadAsReadOnlySequence());
                }
                catch (InvalidProtocolBufferException malformed)
                {
                    throw EtcdErrors.Invalid(malformed.Message);
                }
            });
    }
}
