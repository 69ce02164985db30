using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Retries;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls of an export for a range of keys in one keyspace.</summary>
internal sealed record ExportCalls(string Keyspace, ReadOnlyMemory<byte> Prefix, ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> End)
{
    public JsonCall<ExportAnswer> Open() => new ExportCall<ExportAnswer>(new("open-export", HttpMethod.Post, Address("")), Parse<ExportAnswer>);

    public JsonCall<ExportSummaryAnswer> Summarize(string id) => Get<ExportSummaryAnswer>("summarize-export", Address($"/{id}"));

    /// <summary>Reads a page of a bucket. Without one, the call only keeps the export open.</summary>
    public JsonCall<ExportRecordsAnswer> Read(string id, int? bucket, bool readsFronts = false) => Get<ExportRecordsAnswer>(
        "read-export", $"{Address($"/{id}/records")}{(bucket is null ? "" : $"&bucket={bucket}")}{(readsFronts ? "&fronts=true" : "")}");

    public JsonCall<bool> Close(string id) =>
        new ExportCall<bool>(new("close-export", HttpMethod.Delete, Address($"/{id}")) { Statuses = [HttpStatusCode.NoContent] }, static (_, _) => true)
        {
            Searches = true,
        };

    private static ExportCall<T> Get<T>(string name, string target) => new(new(name, HttpMethod.Get, target), Parse<T>) { Searches = true };

    private static T Parse<T>(HttpStatusCode status, ReadOnlySpan<byte> body) => ContractJson.Read<T>(body);

    private string Address(string rest) =>
        $"/v1{(Keyspace == StoreKeyspace.DefaultName ? "" : $"/keyspaces/{Uri.EscapeDataString(Keyspace)}")}/exports{rest}"
        + $"?prefix={PercentEncoding.Encode(Prefix.Span)}&start={PercentEncoding.Encode(Start.Span)}&end={PercentEncoding.Encode(End.Span)}";

    private sealed class ExportCall<T>(JsonRequest request, AnswerReader<T> read) : JsonCall<T>(request, read)
    {
        /// <summary>Whether the call goes on to other endpoints, or through a load balancer again, until it finds the process that has the export.</summary>
        public bool Searches { get; init; }

        public override bool PrefersLongAttempts => true;

        protected override Attempt<T>? JudgeSpecially(Problem problem) => Searches && problem.Code == ErrorCode.NotFound
            ? Attempt<T>.NotServed(Blame.Undecided, new StoreException(problem.Code, problem.Detail, isTransient: true))
            : null;
    }
}
