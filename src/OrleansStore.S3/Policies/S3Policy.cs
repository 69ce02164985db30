using System.Text.Json;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3.Policies;

/// <summary>A bucket policy that allows everyone to read. A policy that says anything else is refused.</summary>
internal sealed class S3Policy
{
    public const string GetObject = "s3:GetObject";
    public const string ListBucket = "s3:ListBucket";
    public const string GetBucketLocation = "s3:GetBucketLocation";

    private const string ArnPrefix = "arn:aws:s3:::";

    private static readonly string[] Actions = [GetObject, ListBucket, GetBucketLocation];

    private readonly List<(string[] Actions, ObjectName[] Resources, Predicate<string> AllowsPrefix)> _statements;

    private S3Policy(JsonElement root)
    {
        RequireOnly(root, "Version", "Id", "Statement");
        if (root.TryGetProperty("Version", out var version) && version.GetString() is not ("2012-10-17" or "2008-10-17"))
        {
            throw S3Error.MalformedPolicy.With("The Version of a policy must be 2012-10-17 or 2008-10-17.");
        }

        _statements = [.. ItemsOf(root, "Statement").Select(ReadStatement)];
    }

    /// <exception cref="S3Exception">The policy is malformed, or is not one for public reads.</exception>
    public static S3Policy Parse(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text, new() { AllowDuplicateProperties = false });
            return new S3Policy(document.RootElement);
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            throw S3Error.MalformedPolicy.With($"The body is not the JSON of a policy. {failure.Message}");
        }
    }

    public bool NamesOnly(string bucket) => _statements.SelectMany(static each => each.Resources).All(resource => resource.Bucket == bucket);

    public bool Allows(string action, ObjectName name, string listedPrefix = "") =>
        _statements.Exists(each => each.Actions.Contains(action) && each.AllowsPrefix(listedPrefix) && each.Resources.Any(resource => Covers(resource, name)));

    private static bool Covers(ObjectName resource, ObjectName name) => resource.Key is [.. var prefix, '*']
        ? name.Bucket == resource.Bucket && name.Key.Length > 0 && name.Key.StartsWith(prefix, StringComparison.Ordinal)
        : name == resource;

    private static (string[] Actions, ObjectName[] Resources, Predicate<string> AllowsPrefix) ReadStatement(JsonElement statement)
    {
        RequireOnly(statement, "Sid", "Effect", "Principal", "Action", "Resource", "Condition");
        if (TextsOf(statement, "Effect") is not ["Allow"] || !ItemsOf(statement, "Principal").All(IsEveryone))
        {
            throw Unsupported("an Effect other than Allow, or a Principal other than *");
        }

        var actions = Array.ConvertAll(TextsOf(statement, "Action"), static action =>
            Array.Find(Actions, known => known.Equals(action, StringComparison.OrdinalIgnoreCase)) ?? throw Unsupported($"the action {action}"));
        var resources = Array.ConvertAll(TextsOf(statement, "Resource"), ReadResource);
        return actions.Distinct().All(action => resources.Any(resource => (resource.Key.Length > 0) == (action == GetObject)))
            ? (actions, resources, statement.TryGetProperty("Condition", out var condition) ? ReadCondition(condition, actions) : static _ => true)
            : throw S3Error.MalformedPolicy.With($"{GetObject} needs a Resource such as {ArnPrefix}BUCKET/*, and the other actions need {ArnPrefix}BUCKET.");
    }

    private static Predicate<string> ReadCondition(JsonElement condition, string[] actions)
    {
        if (actions is not [ListBucket] || condition.EnumerateObject().ToArray() is not [{ Name: "StringEquals" or "StringLike" } comparison])
        {
            throw Unsupported($"a Condition other than StringEquals or StringLike on the prefix of {ListBucket}");
        }

        RequireOnly(comparison.Value, "s3:prefix");
        var (values, isPattern) = (TextsOf(comparison.Value, "s3:prefix"), comparison.Name == "StringLike");
        if (values.Any(value => value.Contains("${", StringComparison.Ordinal) || (isPattern && value.AsSpan().TrimEnd('*').ContainsAny('*', '?'))))
        {
            throw Unsupported("a variable, or a wildcard other than a final *");
        }

        return prefix => values.Any(value =>
            isPattern && value.EndsWith('*') ? prefix.StartsWith(value.TrimEnd('*'), StringComparison.Ordinal) : prefix == value);
    }

    private static ObjectName ReadResource(string arn)
    {
        if (!arn.StartsWith(ArnPrefix, StringComparison.Ordinal) || arn[ArnPrefix.Length..].Split('/', 2) is ["", ..] or [_, ""])
        {
            throw S3Error.MalformedPolicy.With($"The Resource '{arn}' must have the form {ArnPrefix}BUCKET or {ArnPrefix}BUCKET/PREFIX*.");
        }

        return arn.AsSpan(..^1).Contains('*') || arn.Contains('?', StringComparison.Ordinal) || arn.Contains("${", StringComparison.Ordinal)
            ? throw Unsupported("a variable, or a wildcard other than a final *")
            : ObjectName.Parse(arn[ArnPrefix.Length..]);
    }

    private static bool IsEveryone(JsonElement principal)
    {
        if (principal.ValueKind != JsonValueKind.Object)
        {
            return principal.GetString() == "*";
        }

        RequireOnly(principal, "AWS");
        return TextsOf(principal, "AWS") is ["*"];
    }

    private static void RequireOnly(JsonElement parent, params string[] names)
    {
        if (parent.EnumerateObject().Select(static member => member.Name).Except(names).FirstOrDefault() is { } other)
        {
            throw Unsupported($"the member {other}");
        }
    }

    private static string[] TextsOf(JsonElement parent, string name) => Array.ConvertAll(ItemsOf(parent, name), static item => item.GetString() ?? "");

    // A single value stands for a list of one.
    private static JsonElement[] ItemsOf(JsonElement parent, string name)
    {
        JsonElement[] items = !parent.TryGetProperty(name, out var value) ? [] : value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray()] : [value];
        return items.Length > 0 ? items : throw S3Error.MalformedPolicy.With($"The member {name} of the policy is missing or empty.");
    }

    private static S3Exception Unsupported(string subject) => S3Error.NotImplemented.With(
        $"The policy has {subject}. This server implements only policies that allow everyone {string.Join(", ", Actions)}. Use roles for other rights.");
}
