using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using OrleansStore.Http;
using OrleansStore.Http.Authentication;
using OrleansStore.Service;
using OrleansStore.Service.Fronts;

namespace OrleansStore.Etcd.Calls;

/// <summary>The state that all calls of one etcd front share.</summary>
internal sealed class FrontState : IDisposable
{
    /// <summary>The name of the protocol in metrics and in announced addresses.</summary>
    public const string ProtocolName = "etcd";

    private ulong _clusterId;

    /// <param name="store">The service of the default keyspace; not owned.</param>
    /// <param name="options">The settings.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">The logger for internal errors.</param>
    /// <param name="stopping">Is set when the server begins to stop.</param>
    public FrontState(IStoreService store, EtcdOptions options, TimeProvider time, ILogger logger, CancellationToken stopping)
    {
        (Store, Options, Time, Stopping) = (store, options, time, stopping);
        Facade = new FacadeContext(store, options.Limits, time, logger) { Keyspace = options.Keyspace };
        Keyspace = new FrontKeyspace(store, options.Keyspace, time);
        Metrics = new EtcdMetrics(store.Datacenter);
        Authenticator = new FrontAuthenticator(Facade, ProtocolName, Metrics.Meter);
        Passwords = new PasswordVerifier(Facade.WrongPasswords);
        MemberId = IdOf(store.Datacenter);
    }

    public IStoreService Store { get; }

    public FacadeContext Facade { get; }

    public EtcdOptions Options { get; }

    public TimeProvider Time { get; }

    public CancellationToken Stopping { get; }

    public FrontKeyspace Keyspace { get; }

    public EtcdMetrics Metrics { get; }

    public FrontAuthenticator Authenticator { get; }

    public PasswordVerifier Passwords { get; }

    public ulong MemberId { get; }

    /// <summary>The same number in all datacenters; 0 until the store is formed.</summary>
    public ulong ClusterId => _clusterId != 0 || Keyspace.StoreId == StoreId.None ? _clusterId : _clusterId = IdOf($"{Keyspace.StoreId}/{Keyspace.Name}");

    /// <summary>Returns a stable id for a name, such as that of a datacenter. It is never 0.</summary>
    public static ulong IdOf(string name) => BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name))) | 1;

    public void Dispose()
    {
        Passwords.Dispose();
        Metrics.Dispose();
    }
}
