using System.Reflection;
using OrleansStore.Contract.Jobs;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Grains.Abstractions.Requests;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Clustering;

namespace OrleansStore.Grains.Tests.Harness;

/// <summary>One way into the store, found by reflection: a method of an interface, and the type of the request if the method takes an envelope.</summary>
internal sealed record GrainCall(Type Interface, MethodInfo Method, Type? Envelope)
{
    /// <summary>The key, lock name and path of all calls.</summary>
    public static readonly StoreKey Key = StoreKey.FromText("a/k");

    private static readonly Type[] Types = [.. typeof(IRouterGrain).Assembly.GetTypes(), .. typeof(StoreEngine).Assembly.GetTypes()];

    private static readonly TermsMessage NoTerms = new(Condition: null, Revision.None, Locks: null, TimeToLive: null, Lease: null, IdempotencyKey: null);

    // A valid value for each type of parameter. Names of datacenters and addresses are invalid, so that a call that gets through changes no topology.
    private static readonly object[] Values =
    [
        Key, "not a name", 1, 5UL, true, Array.Empty<byte>(), new Revision(3), TimeSpan.FromSeconds(30), new WallTime(1), ReadConsistency.Linearizable,
        new ReadTerms(), default(RequestIdentity), RequestId.ForKey("id"), Transaction.Of(OrleansStore.Operation.Delete(Key)), CancellationToken.None,
        new ScanRequest(NamespaceId.Default, Key.Bytes), new PrefixDeletion(NamespaceId.Default, Key.Bytes), WatchRequest.ForKey(Key),
        new StreamId(1), new StreamBatch(new StreamId(1), "not a name", 0, [1], IsLast: false), new MembershipCopy(SiloAddress.Zero, 0, []),
        0L, 0U, NoTerms, new BodyMessage(0, 0, []), new DescriptionMessage("", []), Array.Empty<PartMessage>(), Array.Empty<ReadOnlyMemory<byte>>(),
        (byte)0, VersioningMessage.Of(new() { State = VersioningState.Suspended }),
        new SiloIntroduction(0, "not a name", "not a name", "nowhere"), default(GatheredRequests),
        new DeleteFile("a/k", NoTerms), new ReadFile("a/k", Offset: null, Version: null, new ReadTerms()),
        ChangeCollection.Of("a/k", new(), prefersNearby: false),
        new QueryIndex("a/k", "index", Equal: [], Range: null, Where: [], IsDescending: false, Limit: 1, Cursor: null, Counts: false, IsGuarded: false),
        new QueryDocuments("a/k", """{"index":"index"}"""u8.ToArray(), new ReadTerms()), new ListCollections("a/k", Start: null, Limit: 1),
        new VerifyIndex("a/k", "index", Cursor: null), new CallQueue((int)QueueAction.Count, "a/k", Schedule: "", Body: [], "id"), new[] { Key },
        Array.Empty<byte[]>(),
    ];

    /// <summary>The interfaces of all grains and grain services of the store.</summary>
    public static IEnumerable<Type> GrainInterfaces => Types.Where(static type => type.IsInterface && type.IsAssignableTo(typeof(IAddressable)));

    /// <summary>The name of the envelope, or else of the method.</summary>
    public string Operation => Envelope?.Name ?? Method.Name;

    /// <summary>Whether the call only continues a transfer. On a new grain it finds none, and does nothing.</summary>
    public bool ContinuesTransfer => (Interface == typeof(IUploadGrain) || Interface == typeof(IDownloadGrain))
        && !Method.GetParameters().Any(static parameter => parameter.ParameterType == typeof(SecretToken));

    /// <summary>Returns one call for each method, or one for each type of request if the method takes an envelope.</summary>
    public static IEnumerable<GrainCall> AllOf(Type type) => type.GetMethods().SelectMany(method => !method.IsGenericMethod
        ? [new GrainCall(type, method, Envelope: null)]
        : Types.Where(static each => each.BaseType is { IsGenericType: true } envelope && envelope.GetGenericTypeDefinition() == typeof(RouterRequest<>))
            .Select(request => new GrainCall(type, method.MakeGenericMethod(request.BaseType!.GenericTypeArguments), request)));

    /// <summary>Returns the grain for the default keyspace or the first bucket.</summary>
    public IGrain GetGrain(IGrainFactory grains) => Interface.IsAssignableTo(typeof(IGrainWithStringKey)) ? grains.GetGrain(Interface, "default")
        : Interface.IsAssignableTo(typeof(IGrainWithGuidKey)) ? grains.GetGrain(Interface, Guid.NewGuid())
        : grains.GetGrain(Interface, 0L);

    /// <summary>Makes the call, and returns its result or the first event of its stream.</summary>
    public async Task<object?> InvokeAsync(object target, string? token, LeaseId lease, string upload)
    {
        var call = Method.Invoke(target, [.. Method.GetParameters().Select(ValueOf)])!;
        if (call is IAsyncEnumerable<RouterAnswer<WatchEvent>> events)
        {
            return await events.FirstAsync();
        }

        var task = call as Task ?? (Task)call.GetType().GetMethod(nameof(ValueTask.AsTask))!.Invoke(call, null)!;
        await task;
        return call is ValueTask ? null : task.GetType().GetProperty(nameof(Task<object>.Result))!.GetValue(task);

        object ValueOf(ParameterInfo parameter) => parameter.Name switch
        {
            "keyspace" => "default",
            "token" => new SecretToken(token),
            "Prefix" => Key.Bytes.ToArray(),
            "Id" => lease.Value,
            "Path" or "PathPrefix" => Key.GetText(),
            "Directory" => Envelope == typeof(SetVersioning) ? "suspended/" : "a/",
            "Source" => "a/source",
            "Upload" => upload,
            "leases" => new[] { lease.Value },
            "request" when Array.Find(Values, each => each is not (DeleteFile or ReadFile) && each.GetType() == Envelope) is { } given => given,
            "request" when Envelope?.GetConstructors()[0] is { } create => create.Invoke([.. create.GetParameters().Select(ValueOf)]),
            _ => Array.Find(Values, parameter.ParameterType.IsInstanceOfType) ?? throw new InvalidOperationException($"Add a value for {parameter}."),
        };
    }

    /// <summary>Returns the refusal or the transient error of a <see cref="RouterAnswer{T}"/>; null if the request was served.</summary>
    public static ErrorCode? ErrorOf(object? answer) =>
        (ErrorCode?)(answer!.GetType().GetProperty(nameof(RouterAnswer<object>.Refusal))!.GetValue(answer)
            ?? answer.GetType().GetProperty(nameof(RouterAnswer<object>.TransientError))!.GetValue(answer));

    public override string ToString() => $"{Interface.Name}.{Operation}/{Method.GetParameters().Length}";
}
