using System.Collections.Immutable;
using System.Reflection;
using OrleansStore.Client.Interceptors;

namespace OrleansStore.Client.Tests;

/// <summary>The views work over a user's own implementation of the public interfaces.</summary>
[Trait("Category", "Unit")]
public sealed class CustomStoreTests
{
    private static readonly StoreKey Key = StoreKey.FromText("a");
    private static readonly LockToken Token = new(Key, new Revision(1), 1);

    // The arguments of the calls, by parameter type. Any other parameter gets its default value.
    private static readonly object[] Arguments =
    [
        Key, Token, Transaction.Of(Operation.Delete(Key)), RequestId.ForKey("id"), WatchRequest.ForKey(Key), new LockOptions(), ImmutableArray<LeaseId>.Empty,
    ];

    public interface ICustomStore : IStore, ILockSource, ILeaseSource;

    [Theory]
    [InlineData("session")]
    [InlineData("fenced")]
    [InlineData("namespace")]
    [InlineData("all")]
    public async Task EveryOperation_ReachesTheSameMethodOfTheStore(string kind)
    {
        var store = DispatchProxy.Create<ICustomStore, ReportingStore>();
        IStore view = kind switch
        {
            "session" => store.StartSession(),
            "fenced" => store.ProtectedBy(Token),
            "namespace" => new NamespaceInterceptor(store, new StoreNamespace("n")),
            _ => store.StartSession().Namespace("n").ProtectedBy(Token).StartSession(),
        };

        // PutAsync and DeleteAsync are short forms of CommitAsync, and Namespace only creates a view.
        var methods = typeof(ICustomStore).GetInterfaces().SelectMany(type => type.GetMethods())
            .Where(method => method.Name is not (nameof(IStore.PutAsync) or nameof(IStore.DeleteAsync) or nameof(IStore.Namespace))).ToList();
        Assert.NotEmpty(methods);
        foreach (var method in methods)
        {
            Assert.Equal(method.Name, (await Assert.ThrowsAsync<NotImplementedException>(() => CallAsync(view, method))).Message);
        }
    }

    [Fact]
    public async Task Locks_AreNotSupported_IfTheStoreImplementsOnlyIStore()
    {
        var view = DispatchProxy.Create<IStore, ReportingStore>().StartSession().Namespace("n");

        var refusal = await Assert.ThrowsAsync<NotSupportedException>(async () => await view.FindLockAsync("a"));

        Assert.Contains(nameof(ILockSource), refusal.Message, StringComparison.Ordinal);
    }

    private static async Task CallAsync(IStore view, MethodInfo method)
    {
        var arguments = method.GetParameters().Select(parameter => Array.Find(Arguments, parameter.ParameterType.IsInstanceOfType)).ToArray();
        var result = method.Invoke(view, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null)!;
        if (result is IAsyncEnumerable<object> stream)
        {
            await stream.ToListAsync();
        }
        else
        {
            await (Task)result.GetType().GetMethod(nameof(ValueTask.AsTask))!.Invoke(result, null)!;
        }
    }

    /// <summary>Fails every call with the name of its method.</summary>
    public class ReportingStore : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => throw new NotImplementedException(targetMethod!.Name);
    }
}
