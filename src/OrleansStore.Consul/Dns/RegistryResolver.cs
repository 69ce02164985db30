using System.Net;
using System.Security.Claims;
using DNS.Protocol;
using DNS.Protocol.ResourceRecords;
using OrleansStore.Consul.Services;
using OrleansStore.Discovery;
using OrleansStore.Discovery.Model;
using OrleansStore.Service;

namespace OrleansStore.Consul.Dns;

/// <summary>Answers questions from what this process knows of the registry, also without a majority.</summary>
/// <remarks>DNS has no credentials, so every query has the rights of the anonymous user. Safe for concurrent use.</remarks>
internal sealed class RegistryResolver(IStoreService store, ServiceRegistry registry)
{
    private const int MaxAliases = 3;
    private const int MaxTargets = 1024;
    private const int MaxRecordsOfTarget = 8;

    // Resolvers give up after a few seconds.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly RegistryQuery Stale = new() { AllowStale = true };

    public async Task<(ResponseCode Code, List<DnsAnswer> Answers)> ResolveAsync(Question question, IPAddress? client, CancellationToken cancellationToken)
    {
        var context = new RequestContext(Timeout, store.Access?.Authenticator.Anonymous ?? new ClaimsPrincipal()) { Address = client };
        var (code, answers) = await FollowAliasesAsync(question, context, cancellationToken);
        Dictionary<string, IResourceRecord[]> targets = [];
        for (var i = 0; i < answers.Count && targets.Count < MaxTargets; i++)
        {
            if (answers[i] is { Record: ServiceResourceRecord { Target: var target }, Additional: [] })
            {
                if (!targets.TryGetValue(target.ToString(), out var records))
                {
                    var (_, found) = await FollowAliasesAsync(new Question(target, RecordType.ANY), context, cancellationToken);
                    targets[target.ToString()] = records = [.. found.Take(MaxRecordsOfTarget).Select(static answer => answer.Record)];
                }

                answers[i] = answers[i] with { Additional = records };
            }
        }

        return (code, answers);
    }

    // A stub resolver does not follow an alias by itself. One that leads out of the domain, or to a name that DNS may not read, ends the answer.
    private async Task<(ResponseCode Code, List<DnsAnswer> Answers)> FollowAliasesAsync(
        Question question, RequestContext context, CancellationToken cancellationToken)
    {
        var (code, answers) = await LookUpAsync(question, context, cancellationToken);
        HashSet<string> asked = new(StringComparer.OrdinalIgnoreCase) { question.Name.ToString() };
        while (question.Type is RecordType.A or RecordType.AAAA or RecordType.ANY && asked.Count <= MaxAliases
            && answers is [.., { Record: CanonicalNameResourceRecord { CanonicalDomainName: var alias } }] && asked.Add(alias.ToString()))
        {
            answers.AddRange((await LookUpAsync(new Question(alias, question.Type), context, cancellationToken)).Answers);
        }

        return (code, answers);
    }

    private async Task<(ResponseCode Code, List<DnsAnswer> Answers)> LookUpAsync(Question question, RequestContext context, CancellationToken cancellationToken)
    {
        var text = question.Name.ToString();
        var name = ConsulName.Parse(text, registry.Datacenters);
        try
        {
            return name.Kind switch
            {
                NameKind.Service => Found(await ResolveServiceAsync(question, name, context, cancellationToken)),
                NameKind.Node => Found(await ResolveNodeAsync(question, name, context, cancellationToken)),
                NameKind.Address => Found(DnsRecords.DecodeAddress(name.Subject) is { } address ? DnsRecords.OfHosts(question, [address]) : null),
                NameKind.Parent => Found(text.Contains('.') ? [] : await ResolveDomainAsync(question, context, cancellationToken)),
                NameKind.Reverse when question.Type is RecordType.PTR or RecordType.ANY =>
                    await ResolveReverseAsync(question, name, context, cancellationToken),
                NameKind.Foreign or NameKind.Reverse => (ResponseCode.Refused, []),
                NameKind.Unsupported => (ResponseCode.NotImplemented, []),
                _ => Found(null),
            };
        }
        catch (StoreException failure)
        {
            return failure.Code switch
            {
                ErrorCode.Forbidden or ErrorCode.Unauthenticated => (ResponseCode.Refused, []),
                ErrorCode.BadRequest => Found(null),
                _ => (ResponseCode.ServerFailure, []),
            };
        }
    }

    // A name that exists without records of the requested type is no error. Otherwise the query for AAAA would hide the result for A.
    private static (ResponseCode, List<DnsAnswer>) Found(List<DnsAnswer>? answers) =>
        answers is null ? (ResponseCode.NameError, []) : (ResponseCode.NoError, answers);

    private async Task<List<DnsAnswer>?> ResolveServiceAsync(Question question, ConsulName name, RequestContext context, CancellationToken cancellationToken)
    {
        var datacenters = registry.Datacenters;
        var entries = (await registry.GetServiceAsync(name.Subject, Stale, context, cancellationToken)).Value
            .Concat(await ServerEntries.OfServiceAsync(registry, name.Subject, context, cancellationToken))
            .Where(entry => entry.Status != CheckStatus.Critical && (name.Datacenter is null || name.Datacenter == entry.Instance.Datacenter))
            .Where(entry => name.Tag is null || entry.Instance.Tags.Contains(name.Tag, StringComparer.OrdinalIgnoreCase))
            .Shuffle()
            .OrderBy(entry => (uint)datacenters.IndexOf(entry.Instance.Datacenter))
            .ToList();
        return entries.Count == 0 ? null
            : question.Type == RecordType.SRV ? DnsRecords.OfServices(question, entries)
            : DnsRecords.OfHosts(question, entries.ConvertAll(static entry => entry.Address));
    }

    private async Task<List<DnsAnswer>?> ResolveNodeAsync(Question question, ConsulName name, RequestContext context, CancellationToken cancellationToken)
    {
        var entry = (await registry.GetNodeAsync(name.Subject, Stale, context, cancellationToken)).Value
            ?? await ServerEntries.FindNodeAsync(registry, name.Subject, context, cancellationToken);
        return entry?.Node is { } node && (name.Datacenter is null || name.Datacenter == node.Datacenter) ? DnsRecords.OfHosts(question, [node.Address]) : null;
    }

    private async Task<List<DnsAnswer>> ResolveDomainAsync(Question question, RequestContext context, CancellationToken cancellationToken)
    {
        if (question.Type != RecordType.NS)
        {
            return question.Type == RecordType.SOA ? [new DnsAnswer(DnsRecords.Authority)] : [];
        }

        var servers = await ServerEntries.OfServiceAsync(registry, ServerEntries.ServiceName, context, cancellationToken);
        return DnsRecords.OfNameServers(question, servers.Where(static each => each.Status == CheckStatus.Passing).Select(static each => each.Address));
    }

    // The store is no authority for the reverse zones, so it must not claim that an unknown address has no name.
    private async Task<(ResponseCode, List<DnsAnswer>)> ResolveReverseAsync(
        Question question, ConsulName name, RequestContext context, CancellationToken cancellationToken)
    {
        var (owners, _) = await registry.FindAddressAsync(new IPAddress(Convert.FromHexString(name.Subject)), Stale, context, cancellationToken);
        var answers = DnsRecords.OfOwners(question, owners);
        return (answers is [] ? ResponseCode.Refused : ResponseCode.NoError, answers);
    }
}
