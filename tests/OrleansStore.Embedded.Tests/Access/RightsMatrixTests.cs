using System.Collections.Immutable;
using System.Reflection;
using System.Security.Claims;
using System.Text.Json;
using OrleansStore.Contract.Jobs;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Embedded.Tests.Indexes;
using OrleansStore.Files.Requests;
using OrleansStore.Indexes;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Collections;
using OrleansStore.Service.Requests.Jobs;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;

namespace OrleansStore.Embedded.Tests.Access;

/// <summary>Every request, guard and operation against every kind of caller, in mode on.</summary>
[Trait("Category", "Simulation")]
public sealed class RightsMatrixTests : IDisposable
{
    // The callers that may make a request. All keys share a partition key, so that ranges and second branches are possible.
    private const string Read = "reader writer owner backup admin";
    private const string Write = "writer owner admin";
    private const string Lock = "locker owner admin";
    private const string Lease = "writer locker owner stranger admin";
    private const string Monitor = "monitor operator backup admin";
    private const string Operate = "operator admin";
    private const string Admin = "admin";
    private const string Users = "reader writer locker enqueuer owner stranger monitor operator backup admin";

    private static readonly StoreKey Key = StoreKey.FromText("{p}app/k");
    private static readonly StoreKey Public = StoreKey.FromText("{p}public");
    private static readonly LockToken Token = new(Key, new Revision(3), 5);

    private static readonly Dictionary<string, string> Allowed = new (string Callers, string Requests)[]
    {
        (Read, "Get GetMany ScanPage ReadRange WaitForChange"),
        (Read, "Collection ListCollections QueryIndex Lookup VerifyIndex"),
        (Read, "ReadQueue"),
        ($"enqueuer {Write}", "Enqueue"),
        (Write, "Claim Attempt SteerJobs Schedule"),
        (Users, "ListQueues"),
        (Write, "Commit Step Ordered DeletePrefix"),
        ("writer locker owner admin", "GetOutcome"),
        (Lock, "AcquireLock KeepLock GetLock ReleaseLock ListLocks"),
        ("owner admin", "BreakLock"),
        (Lease, "GrantLease KeepLease KeepLeases GetLease RevokeLease ListLeases"),
        (Lease, "GrantLocalLease"),
        (Monitor, "Status StopAdvice Version Topology ListKeyspaces KeyspaceUsage BucketStatus EncryptionStatus SiloTopology SiloStopAdvice SplitStatus"),
        (Operate, "FinalizeUpgrade ChangeDatacenter ChangeSilo PutKeyspace DeleteKeyspace AdvanceRevisions BucketSnapshot BucketTransfer RotateDataKey"),
        (Operate, "SplitKeyspace"),
        (Admin, "ListUsers GetUser PutUser ChangeUserRoles DeleteUser ListRoles GetRole PutRole GrantRights RevokeRights DeleteRole"),
        (Admin, "ListCredentials GetCredential CreateCredential DeleteCredential GetAccessMode SetAccessMode AccessStatus"),
        ("backup admin", "ListFrontRecords"),
        (Admin, "PutFrontRecord"),
        (Users, "Endpoints Login Logout AnyKey GroupCount"),
        ($"none {Users}", "WhoAmI"),
        ("", "BucketTime"),
    }.SelectMany(static row => row.Requests.Split(' ').Select(name => ($"{name}Request", row.Callers))).ToDictionary();

    // A value for each type of parameter that the constructor of a request has.
    private static readonly object[] Arguments =
    [
        KeyRange.Of(NamespaceId.Default, Key.Bytes), ImmutableArray.Create(KeyRange.Of(Key)), ImmutableArray.Create(Key), new Revision(1),
        new SiloChange("dc9", SiloChangeKind.Drain, IsDryRun: false),
        Key, Token, "unused", 1, 1U, 1UL, false, TimeSpan.FromSeconds(30), TimeProvider.System, ReadConsistency.Linearizable, default(RequestIdentity),
        RequestId.ForKey("id"), Transaction.Of(Operation.Put(Key, default)), new ScanRequest(NamespaceId.Default, Key.Bytes), AccessMode.On,
        new PrefixDeletion(NamespaceId.Default, Key.Bytes), new LeaseId(7), ImmutableArray.Create(new LeaseId(7)), Key.Bytes, new AccessRole("unused"),
        new KeyspaceWish("missing") { MustExist = true }, new DatacenterChange(DatacenterChangeKind.Drain, "dc9"), ImmutableArray<string>.Empty,
        new CredentialSpec("unused"), new LocalLease(TimeSpan.FromSeconds(30)), new OrderedTransaction([OrderedStep.Put(Key, default)]),
        new CollectionChange(), new IndexQuery("email"), new IndexScan(IndexScanKind.Documents, Key.Bytes, 1, new IndexValues(People.Schema.Declare[0])),
        new QueueQuery(), new TransactionRequests(),
    ];

    private static readonly Dictionary<Type, QueueCall> QueueCalls = new QueueCall[]
    {
        new(QueueAction.Count, Key.GetText(), new QueueQuery()),
        new(QueueAction.Enqueue, Key.GetText(), new EnqueueBody(JsonSerializer.SerializeToElement(1))),
        new(QueueAction.Claim, Key.GetText(), new ClaimBody()),
        new(QueueAction.Complete, Key.GetText(), new ReceiptBody(Key)),
        new(QueueAction.Cancel, Key.GetText(), new SelectionBody(State: "dead")),
        new(QueueAction.DeleteSchedule, Key.GetText(), new QueueQuery(), "a"),
    }.ToDictionary(static call => QueueRequests.Of(call).GetType());

    private readonly GuardedStore _store = new();
    private readonly Dictionary<string, ClaimsPrincipal> _callers = [];
    private readonly List<string> _failures = [];
    private int _collections;

    public RightsMatrixTests()
    {
        KeyspaceCalls.Put(_store.Datacenters, 1, new KeyspaceWish("orders") { Buckets = 1 });
        _callers["none"] = _store.Anonymous;
        _callers["wrong"] = _store.Authenticate(AccessTokens.Create());
        Add("reader", AccessRule.Of("{p}app/", KeyRights.Read));
        Add("writer", AccessRule.Of("{p}app/", KeyRights.Write));
        Add("locker", AccessRule.Of("{p}app/", KeyRights.Lock));
        Add("enqueuer", AccessRule.Of("{p}app/", KeyRights.Enqueue));
        Add("owner", AccessRule.Of("{p}app/", KeyRights.Write | KeyRights.Lock, AccessRule.AnyKeyspace));
        Add("stranger", AccessRule.Of("{p}other/", KeyRights.Write | KeyRights.Lock, AccessRule.AnyKeyspace));
        _callers["monitor"] = _store.AddUser("monitor", StoreRights.Monitor);
        _callers["operator"] = _store.AddUser("operator", StoreRights.Operate);
        _callers["backup"] = _store.AddUser("backup", StoreRights.Backup);
        _callers["admin"] = _store.AddUser("admin", StoreRights.Admin);
        _store.SetMode(AccessMode.On);

        void Add(string name, AccessRule rule) => _callers[name] = _store.AddUser(name, rule, AccessRule.Of("{p}public", KeyRights.Read));
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public void EveryRequest_IsServedForExactlyTheCallersThatHaveItsRight()
    {
        var execute = typeof(RightsMatrixTests).GetMethod(nameof(Execute), BindingFlags.NonPublic | BindingFlags.Instance)!;
        foreach (var type in typeof(GetRequest).Assembly.GetTypes().Where(static type => !type.IsAbstract && ResultTypeOf(type) is not null))
        {
            Assert.True(Allowed.TryGetValue(type.Name, out var allowed), $"Declare the callers that may make a {type.Name}.");
            var constructor = Assert.Single(type.GetConstructors());
            Check(type.Name, allowed, caller => execute.MakeGenericMethod(ResultTypeOf(type)!).Invoke(
                this, BindingFlags.DoNotWrapExceptions, null, [caller, constructor.Invoke([.. constructor.GetParameters().Select(ArgumentFor)])], null));
        }

        Check("watch", Read, caller => Open(caller, WatchRequest.ForKey(Key)));
        Check("watch from a revision", Read, caller => Open(caller, WatchRequest.ForKey(Key) with { FromRevision = new Revision(1) }));
        Check("declaration of an index", Write, caller => Execute(caller, new CollectionRequest($"{Key.GetText()}{_collections++}", People.Schema)));
        Check("dry run", Write, caller => Execute(caller, new DeletePrefixRequest(new(NamespaceId.Default, Key.Bytes) { IsDryRun = true })));
        Check("fenced deletion", "owner admin", caller => Execute(caller, new DeletePrefixRequest(new(NamespaceId.Default, Key.Bytes) { Lock = Token })));
        AssertNoFailures();
    }

    [Fact]
    public void EveryGuard_NeedsItsRight_InEachKeyspace()
    {
        foreach (var kind in Enum.GetValues<GuardKind>())
        {
            var guard = kind switch
            {
                GuardKind.Exists => Guard.Exists(Key),
                GuardKind.NotExists => Guard.NotExists(Key),
                GuardKind.RevisionIn => Guard.RevisionIn(Key, new Revision(1)),
                GuardKind.RevisionNotIn => Guard.RevisionNotIn(Key, new Revision(1)),
                GuardKind.ValueEquals => Guard.ValueEquals(Key, default),
                GuardKind.HoldsLock => Guard.HoldsLock(Token),
                GuardKind.Compare => Guard.Compare(Key, CompareField.Version, CompareOperator.Greater, 5),
                GuardKind.CompareRange => Guard.CompareRange(Key, CompareField.Count, CompareOperator.Greater, 5),
                GuardKind.Before => Guard.Before(Key, WallTime.Max),
                _ => throw new InvalidOperationException($"Declare the right that the guard {kind} needs."),
            };
            Assert.Equal(kind, guard.Kind);
            var isLock = kind == GuardKind.HoldsLock;
            CheckCommit($"{kind}", isLock ? Lock : Read, new([Guard.Exists(Public), guard], []));
            CheckCommit($"{kind} in another keyspace", isLock ? "owner admin" : "owner backup admin", new([Guard.Exists(Public), guard.In("orders")], []));
        }

        AssertNoFailures();
    }

    [Fact]
    public void EveryOperation_NeedsItsRight_InBothBranchesAndEachKeyspace_EvenIfItDoesNotRun()
    {
        foreach (var kind in Enum.GetValues<OperationKind>())
        {
            var (step, allowed) = kind switch
            {
                OperationKind.Put => (Operation.Put(Key, "1"u8.ToArray()), Write),
                OperationKind.Delete => (Operation.Delete(Key), Write),
                OperationKind.Get => (Operation.Get(Key), Read),
                OperationKind.Increment => (Operation.Increment(Key), Write),
                OperationKind.GetRange => (Operation.GetRange(Key), Read),
                OperationKind.DeleteRange => (Operation.DeleteRange(Key), Write),
                OperationKind.Lock => (Operation.Lock(new LockToken(Key, Revision.None, 5), TimeSpan.FromSeconds(30), 1, false, default), ""),
                _ => throw new InvalidOperationException($"Declare the right that the operation {kind} needs."),
            };
            CheckCommit($"{kind}", allowed, new([Guard.Exists(Public)], [step]));
            CheckCommit($"{kind} in another keyspace", step.IsRead ? "owner backup admin" : allowed == "" ? "" : "owner admin", new([], [step.In("orders")]));
            if (kind != OperationKind.Lock)
            {
                CheckCommit($"{kind} in the second branch", allowed, new([Guard.NotExists(Public)], [], otherwise: [step]));
            }
        }

        AssertNoFailures();
    }

    private static Type? ResultTypeOf(Type? type) => type is null ? null
        : type.IsGenericType && type.GetGenericTypeDefinition() == typeof(StoreRequest<>) ? type.GenericTypeArguments[0]
        : ResultTypeOf(type.BaseType);

    private static object? ArgumentFor(ParameterInfo parameter) => parameter.Name == "position" ? ReadOnlyMemory<byte>.Empty
        : parameter.ParameterType == typeof(QueueCall) ? QueueCalls[parameter.Member.DeclaringType!]
        : parameter.Member.DeclaringType!.Namespace == typeof(CollectionRequest).Namespace && parameter.Name is "name" or "prefix" ? Key.GetText()
        : Array.Find(Arguments, parameter.ParameterType.IsInstanceOfType)
            ?? (Nullable.GetUnderlyingType(parameter.ParameterType) is not null ? null : throw new InvalidOperationException($"Add a value for {parameter}."));

    private void Execute<T>(ClaimsPrincipal caller, StoreRequest<T> request) => _store.Execute(caller, request);

    private void Open(ClaimsPrincipal caller, WatchRequest request)
    {
        if (_store.Watch(caller, request) is { End: { IsCompleted: true } end })
        {
            _store.Finish(end);
        }
    }

    private void CheckCommit(string name, string allowed, Transaction transaction) =>
        Check(name, allowed, caller => Execute(caller, new CommitRequest(transaction, default)));

    private void Check(string name, string allowed, Action<ClaimsPrincipal> call)
    {
        foreach (var (user, caller) in _callers)
        {
            ErrorCode? expected = allowed.Split(' ').Contains(user) ? null : user is "none" or "wrong" ? ErrorCode.Unauthenticated : ErrorCode.Forbidden;
            var failure = Record.Exception(() => call(caller));

            // An authorized request may still fail, for example because its object does not exist.
            ErrorCode? actual = failure is StoreException { Code: ErrorCode.Unauthenticated or ErrorCode.Forbidden or ErrorCode.AccessStale } refusal
                ? refusal.Code
                : null;
            if (actual != expected || failure is not (null or StoreException))
            {
                _failures.Add($"{name} by {user}: expected {expected?.ToString() ?? "no refusal"}, but got {failure?.Message ?? "a result"}");
            }
        }
    }

    private void AssertNoFailures() => Assert.True(_failures.Count == 0, string.Join('\n', _failures));
}
