using Grpc.AspNetCore.Server.Model;
using Microsoft.AspNetCore.Http;
using OrleansStore.Etcd.Calls;

namespace OrleansStore.Etcd;

/// <summary>One method of the protocol, as both transports serve it.</summary>
/// <param name="Paths">Its paths in the JSON gateway, without the version.</param>
/// <param name="IsStream">Whether it can send several responses.</param>
/// <param name="BindGrpc">Adds it to the gRPC server.</param>
/// <param name="ServeJsonAsync">Serves a request of the gateway. Errors are thrown as <see cref="Grpc.Core.RpcException"/>.</param>
internal sealed record EtcdMethod(
    string[] Paths, bool IsStream, Action<ServiceMethodProviderContext<CallRunner>> BindGrpc, Func<CallRunner, HttpContext, Task> ServeJsonAsync);
