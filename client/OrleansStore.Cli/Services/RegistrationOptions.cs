using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Client;

namespace OrleansStore.Cli.Services;

/// <summary>The options of <c>ostore service register</c> that describe an instance.</summary>
internal sealed class RegistrationOptions
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Argument<string> _address = new("address") { Description = "The address of the instance, as HOST:PORT." };
    private readonly Option<string?> _id = NewOption.Text("--id", "ID", "The id of the instance. Default: its address.");
    private readonly Option<string[]> _tags = NewOption.Texts("--tag", "TAG", "A label by which callers can select instances.");
    private readonly Option<string[]> _metadata = NewOption.Texts("--meta", "KEY=VALUE", "An entry of its metadata.");
    private readonly Option<int?> _weight = CountOption.CreateOptional("--weight", "Its share of the requests. Default: 1.", 1, ushort.MaxValue);

    private readonly Option<string?> _datacenter = NewOption.Text(
        "--datacenter", "NAME", "The datacenter that it is in. Default: the one that receives the request.");

    private readonly Option<TimeSpan?> _timeToLive = DurationOption.CreateOptional(
        "--ttl", "Keep running and send heartbeats. Without them, the instance turns critical after this time.", Second, TimeSpan.FromDays(1));

    private readonly Option<string?> _http = NewOption.Text("--http", "URL", "Have the store request this URL. Status 2xx passes, and 429 warns.");
    private readonly Option<bool> _tcp = NewOption.Flag("--tcp", "Have the store connect to the address of the instance.");

    private readonly Option<TimeSpan?> _interval = DurationOption.CreateOptional(
        "--interval", "The pause between the probes of --http and --tcp. Default: 10s.", Second, TimeSpan.FromDays(1));

    private readonly Option<TimeSpan?> _deregisterAfter = DurationOption.CreateOptional(
        "--deregister-after", "Deregister it when it has been critical for this long. Default: 10m with --ttl, or else never.", Second, TimeSpan.FromDays(30));

    public Symbol[] Symbols => [_address, _id, _tags, _metadata, _weight, _datacenter, _timeToLive, _http, _tcp, _interval, _deregisterAfter];

    /// <exception cref="UsageException">An argument is invalid.</exception>
    public ServiceRegistration Read(string name, ParseResult arguments)
    {
        var address = arguments.GetRequiredValue(_address);
        if (!Uri.TryCreate($"tcp://{address}", UriKind.Absolute, out var parsed) || parsed is not { Port: > 0, PathAndQuery: "/", UserInfo: "", Fragment: "" })
        {
            throw new UsageException($"'{address}' is not an address. Write HOST:PORT, such as 10.0.0.7:8080 or [fd00::7]:8080.");
        }

        var (http, tcp) = (arguments.GetValue(_http), arguments.GetValue(_tcp));
        if (http is null && !tcp)
        {
            arguments.Refuse("without --http or --tcp", _interval);
            arguments.Refuse("without --ttl, --http or --tcp", arguments.Has(_timeToLive) ? [] : [_deregisterAfter]);
        }

        return new ServiceRegistration(name, arguments.GetValue(_id) ?? address, parsed.Port)
        {
            Address = parsed.IdnHost,
            Tags = arguments.GetValue(_tags),
            Metadata = ReadMetadata(arguments.GetValue(_metadata) ?? []),
            Weight = arguments.GetValue(_weight),
            Datacenter = arguments.GetValue(_datacenter),
            TimeToLive = arguments.GetValue(_timeToLive),
            HttpCheck = http is null ? null : Uri.TryCreate(http, UriKind.Absolute, out var url) ? url : throw new UsageException($"'{http}' is not a URL."),
            TcpCheck = tcp ? address : null,
            CheckInterval = arguments.GetValue(_interval),
            DeregisterAfter = arguments.GetValue(_deregisterAfter),
        };
    }

    private static Dictionary<string, string> ReadMetadata(string[] entries)
    {
        Dictionary<string, string> metadata = [];
        foreach (var entry in entries)
        {
            if (entry.Split('=', 2) is not [var key, var value] || !metadata.TryAdd(key, value))
            {
                throw new UsageException($"--meta is '{entry}'; it must be KEY=VALUE, and each key can be given once.");
            }
        }

        return metadata;
    }
}
