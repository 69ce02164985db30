using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Forms;

/// <summary>The conditions under which the signer of a form allows its upload.</summary>
internal sealed class FormPolicy
{
    private const string Bucket = "bucket";

    // These fields need no condition, because they cannot widen what the signer has allowed.
    private static readonly string[] FreeFields = ["policy", "signature", "AWSAccessKeyId", "x-amz-signature"];
    private static readonly string[] FreePrefixes = ["x-ignore-", "x-amz-checksum-"];

    private readonly List<Condition> _conditions = [];
    private readonly DateTimeOffset _expiration;

    private FormPolicy(JsonElement root)
    {
        if (root.GetPropertyCount() != 2 || !root.TryGetProperty("expiration", out var expiration) || !root.TryGetProperty("conditions", out var conditions)
            || !expiration.TryGetDateTimeOffset(out _expiration) || expiration.GetString() is not [.., 'Z'])
        {
            throw S3Error.InvalidPolicyDocument.With("The policy must have only conditions, and an expiration such as 2030-01-31T23:59:59Z.");
        }

        foreach (var condition in conditions.EnumerateArray())
        {
            Add(condition);
        }
    }

    /// <summary>The least and the greatest size of the file.</summary>
    public (long Min, long Max) Sizes { get; private set; } = (0, long.MaxValue);

    /// <exception cref="S3Exception">The policy is malformed.</exception>
    public static FormPolicy Parse(string base64)
    {
        try
        {
            using var document = JsonDocument.Parse(Convert.FromBase64String(base64), new() { AllowTrailingCommas = true });
            return new FormPolicy(document.RootElement);
        }
        catch (Exception failure) when (failure is FormatException or JsonException or InvalidOperationException)
        {
            throw S3Error.InvalidPolicyDocument.With($"The field policy is not the JSON of a policy in base64. {failure.Message}");
        }
    }

    /// <summary>Throws unless the policy is current, every condition holds, and the bucket and every field have a condition.</summary>
    public void Require(IHeaderDictionary fields, string bucket, DateTimeOffset now)
    {
        if (now >= _expiration)
        {
            throw Refusal($"It expired at {_expiration:u}, and the server's time is {now:u}.");
        }

        if (fields.TryGetValue(Bucket, out var stated) && stated != bucket)
        {
            throw Refusal($"The form is for the bucket '{stated}', but it was posted to '{bucket}'.");
        }

        if (_conditions.Find(each => !each.Allows(each.IsOn(Bucket) ? bucket : fields[each.Field].ToString())) is { } unmet)
        {
            throw Refusal($"The field {unmet.Field} must {(unmet.IsPrefix ? "start with" : "be")} '{unmet.Value}'.");
        }

        if (fields.Keys.Append(Bucket).FirstOrDefault(name => !IsFree(name) && !_conditions.Exists(each => each.IsOn(name))) is { } extra)
        {
            throw Refusal($"It has no condition for the field {extra}.");
        }
    }

    private static bool IsFree(string name) =>
        FreeFields.Contains(name, StringComparer.OrdinalIgnoreCase) || FreePrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private static S3Exception Refusal(string reason) => S3Error.AccessDenied.With($"The policy of the form does not allow this upload. {reason}");

    private static long? SizeOf(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var size) ? size : null;

    private void Add(JsonElement condition)
    {
        if (condition.ValueKind == JsonValueKind.Object && condition.GetPropertyCount() > 0)
        {
            _conditions.AddRange(condition.EnumerateObject().Select(static member => new Condition(member.Name, member.Value.ToString(), IsPrefix: false)));
            return;
        }

        switch (condition.EnumerateArray().Select(static (item, index) => index == 0 ? item.ToString().ToLowerInvariant() : item.ToString()).ToArray())
        {
            case [("eq" or "starts-with") and var test, ['$', .. var field], var value]:
                _conditions.Add(new Condition(field, value, IsPrefix: test != "eq"));
                break;
            case ["content-length-range", var first, var last] when (SizeOf(first), SizeOf(last)) is ({ } min, { } max):
                Sizes = (Math.Max(Sizes.Min, min), Math.Min(Sizes.Max, max));
                break;
            default:
                throw S3Error.InvalidPolicyDocument.With($"The condition {condition} is not a valid eq, starts-with or content-length-range.");
        }
    }

    private sealed record Condition(string Field, string Value, bool IsPrefix)
    {
        public bool IsOn(string name) => Field.Equals(name, StringComparison.OrdinalIgnoreCase);

        // A browser takes "image/png, text/html" for a page, so each type of a list must match.
        public bool Allows(string text) => IsPrefix
            ? (IsOn("content-type") ? text.Split(',', StringSplitOptions.TrimEntries) : [text]).All(each => each.StartsWith(Value, StringComparison.Ordinal))
            : text == Value;
    }
}
