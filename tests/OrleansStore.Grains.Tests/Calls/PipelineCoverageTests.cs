using System.Reflection;
using System.Security.Claims;
using Orleans.TestingHost;
using OrleansStore.Client.Tests.Support;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Hosting;
using OrleansStore.Grains.Silos;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Grains.Tests.Calls;

/// <summary>Calls every method of every grain of a store that denies everything. A method that is not refused has bypassed the pipeline.</summary>
[Trait("Category", "Integration")]
public sealed class PipelineCoverageTests
{
    // These carry messages between the silos of the store, behind the pipeline. Only a peer with access to the gateway can call them.
    private static readonly Type[] BehindThePipeline = [typeof(IBucketGrain), typeof(IBucketReplicaGrain), typeof(IPeerGatewayGrain), typeof(ISiloPost)];

    private static readonly StoreKey Key = StoreKey.FromText("k");

    // A valid value for each type of parameter that a grain method or a request has.
    private static readonly object[] Arguments =
    [
        Key, "default", 1, 5UL, true, (UInt128)7, new UInt128[] { 7 }, Array.Empty<byte>(), new Revision(3), TimeSpan.FromSeconds(30), new WallTime(1),
        ReadConsistency.Linearizable, new ReadTerms(), default(RequestIdentity), RequestId.ForKey("id"), Transaction.Of(Operation.Delete(Key)),
        new ScanRequest(NamespaceId.Default, Key.Bytes), new PrefixDeletion(NamespaceId.Default, Key.Bytes), WatchRequest.ForKey(Key), CancellationToken.None,
    ];

    private static readonly Type[] Types = [.. typeof(IRouterGrain).Assembly.GetTypes(), .. typeof(StoreEngine).Assembly.GetTypes()];

    [Fact]
    public async Task EveryGrainMethod_AndEveryEnvelope_PassesThePipeline()
    {
        using var folder = new TestFolder();
        var builder = new InProcessTestClusterBuilder(1);
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureSilo((_, silo) => silo.AddOrleansStore(store =>
            (store.Datacenter, store.DataDirectory, store.BucketCount, store.Authorizer) = ("dc1", folder.Path, 1, new DenyingPolicy())));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();

        var refusals = new Dictionary<string, ErrorCode?>();
        foreach (var type in Types.Where(type => type.IsInterface && type.IsAssignableTo(typeof(IAddressable))).Except(BehindThePipeline))
        {
            var grain = type.IsAssignableTo(typeof(IGrainWithStringKey)) ? cluster.Client.GetGrain(type, "default")
                : type.IsAssignableTo(typeof(IGrainWithGuidKey)) ? cluster.Client.GetGrain(type, Guid.NewGuid())
                : cluster.Client.GetGrain(type, 0L);
            foreach (var (name, method, arguments) in type.GetMethods().SelectMany(CallsOf))
            {
                refusals.Add($"{type.Name}.{name}", await RefusalOfAsync(method.Invoke(grain, arguments)!));
            }
        }

        Assert.Contains("IRouterGrain.WriteAsync", refusals.Keys);
        Assert.Contains("IEnvelopeGrain.AcquireLock", refusals.Keys);
        Assert.All(refusals, call => Assert.Equal(ErrorCode.Forbidden, call.Value));
    }

    /// <summary>Returns one call of a method, or one call for each type of request if the method takes an envelope.</summary>
    private static IEnumerable<(string Name, MethodInfo Method, object[] Arguments)> CallsOf(MethodInfo method) => !method.IsGenericMethod
        ? [(method.Name, method, ArgumentsOf(method))]
        : Types.Where(type => type.BaseType is { IsGenericType: true } envelope && envelope.GetGenericTypeDefinition() == typeof(RouterRequest<>))
            .Select(type => (type.Name, method.MakeGenericMethod(type.BaseType!.GenericTypeArguments), new[] { Create(type), TimeSpan.FromSeconds(30) }));

    private static object Create(Type request) => request.GetConstructors()[0].Invoke(ArgumentsOf(request.GetConstructors()[0]));

    private static object[] ArgumentsOf(MethodBase method) =>
    [
        .. method.GetParameters().Select(parameter =>
            Array.Find(Arguments, parameter.ParameterType.IsInstanceOfType) ?? throw new InvalidOperationException($"Add a value for {parameter}.")),
    ];

    private static async Task<ErrorCode?> RefusalOfAsync(object call)
    {
        if (call is IAsyncEnumerable<RouterAnswer<WatchEvent>> events)
        {
            return (await events.FirstAsync()).Refusal;
        }

        var task = (Task)call.GetType().GetMethod(nameof(ValueTask.AsTask))!.Invoke(call, null)!;
        await task;
        var answer = task.GetType().GetProperty(nameof(Task<object>.Result))!.GetValue(task)!;
        return (ErrorCode?)answer.GetType().GetProperty(nameof(RouterAnswer<object>.Refusal))!.GetValue(answer);
    }

    private sealed class DenyingPolicy : IAuthorizer, IAccessPolicy
    {
        public bool Allows(ClaimsPrincipal principal, AccessScope scope, in AccessRequest access) => false;

        public bool IsAllowed(ClaimsPrincipal principal, in AccessRequest access) => false;
    }
}
