using System.Collections.Immutable;
using System.Text;

namespace OrleansStore.Discovery.Model;

/// <summary>Checks the parts of a registration that do not depend on the state of the registry.</summary>
/// <remarks>Every method throws <see cref="StoreException"/> with <see cref="ErrorCode.BadRequest"/> for invalid input.</remarks>
internal static class RegistrationRules
{
    private const string TokenPunctuation = "!#$%&'*+-.^_`|~";

    public static StoreException Invalid(string message) => new(ErrorCode.BadRequest, message);

    public static void Validate(Registration registration)
    {
        Validate(registration.Node);
        if (registration.Instance is { } instance)
        {
            Validate(instance);
        }

        Require(registration.Checks.Length <= RegistryLimits.MaxChecks, $"A registration can have at most {RegistryLimits.MaxChecks} checks.");
        HashSet<string> ids = [];
        foreach (var check in registration.Checks)
        {
            Validate(check);
            Require(ids.Add(check.Id), $"The registration has two checks with the id '{check.Id}'.");
        }
    }

    public static void Validate(RegistryNode node)
    {
        RequireNodeName(node.Name);
        RequireAddress("The address of a node", node.Address);
        Require(node.Id.Length <= RegistryLimits.MaxNameBytes, $"The id of a node can have at most {RegistryLimits.MaxNameBytes} characters.");
        Validate(node.Metadata, "metadata");
        Validate(node.TaggedAddresses, "tagged addresses");
    }

    public static void RequireNodeName(string name) => RequireName("The name of a node", name.ToLowerInvariant(), RegistryLimits.MaxIdBytes);

    public static void RequireServiceName(string name)
    {
        RequireName("The name of a service", name, RegistryLimits.MaxNameBytes);

        // A slash ends the name in access rules, so a right on the service "a" would also cover "a/b".
        Require(!name.Contains('/'), $"The name of a service cannot contain a slash, but '{name}' does.");
    }

    /// <summary>Cuts the output of a check to its limit.</summary>
    public static string Shorten(string output) => output.Length <= RegistryLimits.MaxOutputLength ? output : output[..RegistryLimits.MaxOutputLength];

    /// <summary>Returns the host and port that a probe calls, as a URL.</summary>
    public static Uri TargetOf(HealthCheck check)
    {
        if (check.Kind == CheckKind.Http)
        {
            return Uri.TryCreate(check.Target, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
                ? url
                : throw Invalid($"The check '{check.Id}' needs a URL that starts with http:// or https://.");
        }

        var endpoint = check.Kind == CheckKind.Grpc ? check.Target.Split('/')[0] : check.Target;
        return Uri.TryCreate("tcp://" + endpoint, UriKind.Absolute, out var address)
            && address is { Port: > 0, PathAndQuery: "/", UserInfo: "", Fragment: "", Host.Length: > 0 }
            ? address
            : throw Invalid($"The check '{check.Id}' needs an address of the form host:port, but has '{check.Target}'.");
    }

    private static void Validate(ServiceInstance instance)
    {
        RequireServiceName(instance.Service);
        RequireName("The id of an instance", instance.Id, RegistryLimits.MaxIdBytes);
        if (instance.Address.Length > 0)
        {
            RequireAddress("The address of an instance", instance.Address);
        }

        Require(instance.Port is >= 0 and <= ushort.MaxValue, $"The port must be from 0 to 65535, but is {instance.Port}.");
        Require(instance.PassingWeight is >= 1 and <= RegistryLimits.MaxWeight, $"The weight must be from 1 to {RegistryLimits.MaxWeight}.");
        Require(instance.WarningWeight is >= 0 and <= RegistryLimits.MaxWeight, $"The warning weight must be from 0 to {RegistryLimits.MaxWeight}.");
        Require(
            instance.Tags.Length <= RegistryLimits.MaxTags && instance.Tags.All(static tag => tag is { Length: <= RegistryLimits.MaxTagLength }),
            $"An instance can have at most {RegistryLimits.MaxTags} tags of at most {RegistryLimits.MaxTagLength} characters.");
        Validate(instance.Metadata, "metadata");
        Validate(instance.TaggedAddresses.ToImmutableSortedDictionary(static pair => pair.Key, static pair => pair.Value.Address), "tagged addresses");
    }

    private static void Validate(HealthCheck check)
    {
        RequireName("The id of a check", check.Id, RegistryLimits.MaxIdBytes);
        Require(Enum.IsDefined(check.Status), $"The check '{check.Id}' has an unknown status.");
        Require(Enum.IsDefined(check.Kind) && check.Kind != CheckKind.Maintenance, $"The check '{check.Id}' has an unknown kind.");
        Require(
            ((string[])[check.Name, check.Notes, check.Target, check.Body]).All(static text => text.Length <= RegistryLimits.MaxOutputLength),
            $"The name, notes, target and body of the check '{check.Id}' can each have at most {RegistryLimits.MaxOutputLength} characters.");
        Require(
            check.DeregisterAfter >= TimeSpan.Zero && check.DeregisterAfter <= RegistryLimits.MaxDeregisterAfter,
            $"The time after which the check '{check.Id}' deregisters its instance can be at most 30 days.");
        if (check.Kind == CheckKind.Ttl)
        {
            Require(IsPeriod(check.TimeToLive), $"The check '{check.Id}' needs a time to live above 0 and of at most 24 hours.");
        }
        else if (check.Kind == CheckKind.Alias)
        {
            RequireNodeName(check.AliasNode ?? "");
        }
        else if (check.IsProbed)
        {
            ValidateProbe(check);
        }
    }

    private static void ValidateProbe(HealthCheck check)
    {
        TargetOf(check);
        Require(IsPeriod(check.Interval), $"The check '{check.Id}' needs an interval above 0 and of at most 24 hours.");
        Require(check.Timeout >= TimeSpan.Zero && check.Timeout <= RegistryLimits.MaxProbeTimeout, $"The timeout of the check '{check.Id}' can be at most 1m.");
        Require(check is { SuccessesBeforePassing: >= 0, FailuresBeforeCritical: >= 0 }, $"The thresholds of the check '{check.Id}' cannot be negative.");
        Require(
            check.FailuresBeforeWarning <= Math.Max(1, check.FailuresBeforeCritical),
            $"FailuresBeforeWarning of the check '{check.Id}' cannot be higher than its FailuresBeforeCritical.");
        Require(
            check.TlsServerName is not { } server || (server.Length <= RegistryLimits.MaxNameBytes && Uri.CheckHostName(server) != UriHostNameType.Unknown),
            $"The TLS server name of the check '{check.Id}' must be a host name of at most {RegistryLimits.MaxNameBytes} characters.");
        Require(check.Method.Length == 0 || IsToken(check.Method), $"The check '{check.Id}' has an invalid HTTP method.");
        foreach (var (name, values) in check.Headers)
        {
            Require(
                IsToken(name) && values.All(static value => value is { Length: <= RegistryLimits.MaxOutputLength } && value.All(IsHeaderCharacter)),
                $"The headers of the check '{check.Id}' need valid names, and values of printable ASCII characters.");
        }
    }

    private static void Validate(ImmutableSortedDictionary<string, string> entries, string subject)
    {
        Require(entries.Count <= RegistryLimits.MaxMetadataEntries, $"The {subject} can have at most {RegistryLimits.MaxMetadataEntries} entries.");
        foreach (var (key, value) in entries)
        {
            RequireName($"A key of the {subject}", key, RegistryLimits.MaxNameBytes);
            Require(
                value is { Length: <= RegistryLimits.MaxMetadataValueLength },
                $"The value of '{key}' in the {subject} must be a text of at most {RegistryLimits.MaxMetadataValueLength} characters.");
        }
    }

    private static void RequireAddress(string subject, string address)
    {
        RequireName(subject, address, RegistryLimits.MaxNameBytes);
        Require(!address.Any(char.IsWhiteSpace), $"{subject} cannot contain spaces, but '{address}' does.");
    }

    private static void RequireName(string subject, string name, int maxBytes) => Require(
        name.Length > 0 && Encoding.UTF8.GetByteCount(name) <= maxBytes && !name.Any(char.IsControl),
        $"{subject} must have 1 to {maxBytes} bytes, and no control characters.");

    private static bool IsPeriod(TimeSpan time) => time > TimeSpan.Zero && time <= RegistryLimits.MaxPeriod;

    private static bool IsToken(string text) =>
        text.Length is > 0 and <= RegistryLimits.MaxNameBytes && text.All(static each => char.IsAsciiLetterOrDigit(each) || TokenPunctuation.Contains(each));

    private static bool IsHeaderCharacter(char character) => character is '\t' or (>= ' ' and <= '~');

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw Invalid(message);
        }
    }
}
