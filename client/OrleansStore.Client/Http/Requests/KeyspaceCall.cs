using System.Buffers;
using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Lists, creates, measures or deletes keyspaces. Each of these requests is idempotent.</summary>
internal sealed class KeyspaceCall : ReadCall<ImmutableArray<StoreKeyspace>>
{
    private const string All = "/v1/keyspaces";

    private readonly HttpMethod _method;
    private readonly string _target;
    private readonly ReadOnlyMemory<byte> _body;
    private readonly bool _mustExist;

    private KeyspaceCall(string operation, HttpMethod method, string target, ReadOnlyMemory<byte> body, bool mustExist = false) =>
        (Operation, _method, _target, _body, _mustExist) = (operation, method, target, body, mustExist);

    public override string Operation { get; }

    public static KeyspaceCall List() => new("list-keyspaces", HttpMethod.Get, All, default);

    public static KeyspaceCall Put(string name, KeyspaceOptions? options) =>
        new("put-keyspace", HttpMethod.Put, $"{All}/{name}", Write(options ?? new KeyspaceOptions()), options?.MustExist == true);

    public static KeyspaceCall Delete(string name, bool isForced) =>
        new("delete-keyspace", HttpMethod.Delete, $"{All}/{name}{(isForced ? "?force=true" : "")}", default);

    public static KeyspaceCall Measure(string name) =>
        new("measure-keyspace", HttpMethod.Get, $"{All}/{name}?usage=true", default);

    public override HttpRequestMessage CreateMessage(Endpoint endpoint)
    {
        var message = new HttpRequestMessage(_method, endpoint.Address(_target))
        {
            Content = _method == HttpMethod.Put ? new RequestBody(_body, "application/json") : null
        };
        if (_mustExist)
        {
            message.Headers.TryAddWithoutValidation("If-Match", "*");
        }

        return message;
    }

    protected override bool IsAnswer(HttpStatusCode status) => status is HttpStatusCode.OK or HttpStatusCode.Created or HttpStatusCode.NoContent;

    protected override async ValueTask<ImmutableArray<StoreKeyspace>> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.StatusCode == HttpStatusCode.NoContent)
        {
            return [];
        }

        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        return Read(body.Span, isList: _target == All);
    }

    private static ReadOnlyMemory<byte> Write(KeyspaceOptions options)
    {
        var body = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(body);
        json.WriteStartObject();
        if (options.Buckets is { } buckets)
        {
            json.WriteNumber("buckets"u8, buckets);
        }

        if (options.Primary is { } primary)
        {
            json.WriteString("primary"u8, primary);
        }

        options.Policy.WriteTo(json);
        json.WriteEndObject();
        json.Flush();
        return body.WrittenMemory;
    }

    private static ImmutableArray<StoreKeyspace> Read(ReadOnlySpan<byte> json, bool isList)
    {
        var reader = new Utf8JsonReader(json);
        JsonFields.Open(ref reader);
        if (!isList)
        {
            return [ReadOne(ref reader)];
        }

        var all = ImmutableArray.CreateBuilder<StoreKeyspace>();
        while (JsonFields.Next(ref reader))
        {
            if (reader.GetString() != "keyspaces")
            {
                JsonFields.Skip(ref reader);
                continue;
            }

            JsonFields.OpenArray(ref reader);
            for (JsonFields.Advance(ref reader); reader.TokenType == JsonTokenType.StartObject; JsonFields.Advance(ref reader))
            {
                all.Add(ReadOne(ref reader));
            }
        }

        return all.Count > 0 ? all.ToImmutable() : throw new FormatException("The answer names no keyspace.");
    }

    private static StoreKeyspace ReadOne(ref Utf8JsonReader reader)
    {
        var keyspace = new StoreKeyspace(string.Empty, 0, 0, null, IsDeleting: false);
        while (JsonFields.Next(ref reader))
        {
            switch (reader.GetString())
            {
                case "name":
                    keyspace = keyspace with { Name = JsonFields.Text(ref reader) };
                    break;
                case "id":
                    keyspace = keyspace with { Id = (long)JsonFields.Number(ref reader, uint.MaxValue) };
                    break;
                case "buckets":
                    keyspace = keyspace with { Buckets = (int)JsonFields.Number(ref reader, int.MaxValue) };
                    break;
                case "primary":
                    keyspace = keyspace with { Primary = JsonFields.Text(ref reader) is var primary and not "ring" ? primary : null };
                    break;
                case "state":
                    keyspace = keyspace with { IsDeleting = JsonFields.Text(ref reader) == "deleting" };
                    break;
                case "followsCallers":
                    keyspace = keyspace with { FollowsCallers = JsonFields.Boolean(ref reader) };
                    break;
                case "bytes":
                    keyspace = keyspace with { Usage = keyspace.Usage.GetValueOrDefault() with { Bytes = JsonFields.Integer(ref reader) } };
                    break;
                case "records":
                    keyspace = keyspace with { Usage = keyspace.Usage.GetValueOrDefault() with { Records = JsonFields.Integer(ref reader) } };
                    break;
                default:
                    keyspace = keyspace with { Policy = ReadPolicy(ref reader, keyspace.Policy) };
                    break;
            }
        }

        return keyspace.Name.Length > 0 && keyspace.Buckets > 0 ? keyspace : throw new FormatException("The answer is no keyspace.");
    }

    private static KeyspacePolicy ReadPolicy(ref Utf8JsonReader reader, KeyspacePolicy policy)
    {
        var read = reader.GetString() switch
        {
            "synchronous" => policy with { Synchronous = ReadNames(ref reader) },
            "asynchronous" => policy with { Asynchronous = ReadNames(ref reader) },
            "witness" => policy with { Witness = JsonFields.Text(ref reader) },
            "acknowledge" => policy with { Acknowledge = JsonFields.Text(ref reader) == "all-sync" ? Acknowledgement.AllSynchronous : Acknowledgement.Quorum },
            "defaultTtl" => policy with { DefaultTimeToLive = JsonFields.ToLength(JsonFields.Text(ref reader)) },
            "history" => policy with { History = JsonFields.ToLength(JsonFields.Text(ref reader)) },
            "historyBytes" => policy with { HistoryBytes = JsonFields.Integer(ref reader) },
            "quotaBytes" => policy with { QuotaBytes = JsonFields.Integer(ref reader) },
            "quotaRequests" => policy with { QuotaRequests = (int)JsonFields.Number(ref reader, int.MaxValue) },
            _ => null,
        };
        if (read is null)
        {
            JsonFields.Skip(ref reader);
        }

        return read ?? policy;
    }

    private static List<string> ReadNames(ref Utf8JsonReader reader)
    {
        List<string> names = [];
        JsonFields.OpenArray(ref reader);
        for (JsonFields.Advance(ref reader); reader.TokenType != JsonTokenType.EndArray; JsonFields.Advance(ref reader))
        {
            names.Add(reader.GetString() ?? throw JsonFields.Unexpected(ref reader));
        }

        return names;
    }
}
