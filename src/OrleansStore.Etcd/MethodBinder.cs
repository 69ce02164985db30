using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Gateway;
using OrleansStore.Etcd.Protocol;

namespace OrleansStore.Etcd;

/// <summary>Connects a handler to gRPC and to the JSON gateway. It finds the method in the <c>.proto</c> file of the request type.</summary>
/// <remarks>
/// Every method is bound as if its client streamed, which is the same on the wire. The request is then read after the caller has been admitted, so a stranger
/// cannot make the server buffer it.
/// </remarks>
internal static class MethodBinder
{
    public static EtcdMethod Unary<TRequest, TResponse>(Func<EtcdCall, TRequest, ValueTask<TResponse>> handler, CallKind kind, params string[] paths)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage<TResponse>, new()
    {
        var method = Find<TRequest, TResponse>(MethodType.ClientStreaming);
        Func<EtcdCall, IAsyncStreamReader<TRequest>, ValueTask<TResponse>> serveGrpc = ServeGrpcAsync;
        return new(
            paths,
            IsStream: false,
            grpc => grpc.AddClientStreamingMethod(
                method, [], (runner, requests, call) => runner.RunAsync(method.Name, kind, call.GetHttpContext(), call.Deadline, serveGrpc, requests).AsTask()),
            async (runner, http) =>
                await JsonExchange.SendAsync(http, await runner.RunAsync(method.Name, kind, http, DateTime.MaxValue, ServeJsonAsync, http)));

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        async ValueTask<TResponse> ServeGrpcAsync(EtcdCall call, IAsyncStreamReader<TRequest> requests) => await handler(call, await ReadOneAsync(requests));

        async ValueTask<TResponse> ServeJsonAsync(EtcdCall call, HttpContext http) => await handler(call, await JsonExchange.ReadAsync<TRequest>(http));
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
        var method = Find<TRequest, TResponse>(MethodType.DuplexStreaming);
        return new(
            paths,
            IsStream: true,
            grpc => grpc.AddDuplexStreamingMethod(
                method,
                [],
                (runner, requests, responses, call) =>
                    StreamAsync(runner, method.Name, call.GetHttpContext(), each => handler(each, new(ReadAllAsync(requests), responses.WriteAsync)))),
            (runner, http) => StreamAsync(
                runner,
                method.Name,
                http,
                each => handler(each, new(JsonExchange.ReadAllAsync<TRequest>(http), response => JsonExchange.SendResultAsync(http, response)))));
    }

    /// <summary>Runs a stream. Its deadline is not passed on, because each of its requests to the store gets the whole timeout.</summary>
    private static async Task StreamAsync(CallRunner runner, string name, HttpContext http, Func<EtcdCall, Task> serve) =>
        await runner.RunAsync(
            name,
            CallKind.Long,
            http,
            DateTime.MaxValue,
            static async (call, serve) =>
            {
                await serve(call);
                return true;
            },
            serve);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private static async ValueTask<T> ReadOneAsync<T>(IAsyncStreamReader<T> requests) =>
        await requests.MoveNext(default) && requests.Current is var request && !await requests.MoveNext(default)
            ? request
            : throw EtcdErrors.Invalid("The call must have exactly one request.");

    private static async IAsyncEnumerable<T> ReadAllAsync<T>(
        IAsyncStreamReader<T> requests, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        while (await requests.MoveNext(cancellationToken))
        {
            yield return requests.Current;
        }
    }

    private static Method<TRequest, TResponse> Find<TRequest, TResponse>(MethodType type)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage<TResponse>, new()
    {
        var (input, output) = (new TRequest().Descriptor, new TResponse().Descriptor);
        var found = input.File.Services.SelectMany(static service => service.Methods)
            .Single(each => each.InputType == input && each.OutputType == output && each.IsServerStreaming == (type == MethodType.DuplexStreaming));
        return new Method<TRequest, TResponse>(type, found.Service.FullName, found.Name, MarshallerOf<TRequest>(), MarshallerOf<TResponse>());
    }

    private static Marshaller<T> MarshallerOf<T>()
        where T : class, IMessage<T>, new()
    {
        var parser = (MessageParser<T>)new T().Descriptor.Parser;
        return new Marshaller<T>(
            static (message, context) =>
            {
                context.SetPayloadLength(message.CalculateSize());
                message.WriteTo(context.GetBufferWriter());
                context.Complete();
            },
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
