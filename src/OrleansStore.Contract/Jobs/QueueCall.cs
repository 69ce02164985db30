using System.Globalization;
using System.Text;

namespace OrleansStore.Contract.Jobs;

/// <summary>One operation on a queue, in the form that HTTP and grains share.</summary>
/// <remarks>
/// A name is one segment of the path, so its slashes are written as <c>%2F</c>. Every success has the status 200.
/// <code>
/// GET    /v1/queues?prefix=&amp;cursor=&amp;limit=                  QueueQuery     → QueuesAnswer
/// GET    /v1/queues/{name}?now=                             QueueQuery     → QueueAnswer
/// GET    /v1/queues/{name}/jobs?state=&amp;cursor=&amp;limit=&amp;now=  QueueQuery     → JobsAnswer
/// POST   /v1/queues/{name}/jobs                             EnqueueBody    → EnqueueAnswer
/// POST   /v1/queues/{name}/claim                            ClaimBody      → ClaimAnswer
/// POST   /v1/queues/{name}/renew, complete, release         ReceiptBody    → AttemptAnswer, or lock-lost
/// POST   /v1/queues/{name}/fail                             FailBody       → AttemptAnswer, or lock-lost
/// POST   /v1/queues/{name}/cancel, retry, reschedule        SelectionBody  → SelectionAnswer, or not-found for a key or an id
/// GET    /v1/queues/{name}/schedules?cursor=&amp;limit=         QueueQuery     → SchedulesAnswer
/// PUT    /v1/queues/{name}/schedules/{id}                   ScheduleBody   → ScheduleEntry
/// DELETE /v1/queues/{name}/schedules/{id}                   QueueQuery     → SelectionAnswer, or not-found
/// </code>
/// </remarks>
/// <param name="Action">The operation.</param>
/// <param name="Name">The name of the queue, with the prefix of its namespace; empty for the list of queues.</param>
/// <param name="Body">The arguments, of the type that the table names.</param>
/// <param name="Schedule">The id of a schedule; empty for other operations.</param>
internal sealed record QueueCall(QueueAction Action, string Name, object Body, string Schedule = "")
{
    public const string Root = "/v1/queues";

    /// <summary>The last segment of the path of an operation; empty if that is the name of the queue.</summary>
    public static string SegmentOf(QueueAction action) => action switch
    {
        QueueAction.ListQueues or QueueAction.Count => "",
        QueueAction.ListJobs or QueueAction.Enqueue => "jobs",
        QueueAction.ListSchedules or QueueAction.PutSchedule or QueueAction.DeleteSchedule => "schedules",
        _ => action.ToString().ToLowerInvariant(),
    };

    public static Type BodyTypeOf(QueueAction action) => action switch
    {
        QueueAction.Enqueue => typeof(EnqueueBody),
        QueueAction.Claim => typeof(ClaimBody),
        QueueAction.Renew or QueueAction.Complete or QueueAction.Release => typeof(ReceiptBody),
        QueueAction.Fail => typeof(FailBody),
        QueueAction.Cancel or QueueAction.Retry or QueueAction.Reschedule => typeof(SelectionBody),
        QueueAction.PutSchedule => typeof(ScheduleBody),
        _ => typeof(QueueQuery),
    };

    /// <exception cref="MalformedJsonException">The body is invalid.</exception>
    public static object ReadBody(QueueAction action, ReadOnlySpan<byte> json) => StrictBody.Read(
        action == QueueAction.Fail ? QueueJson.ReplaceCutCharacters(json) : json, QueueJson.Options.GetTypeInfo(BodyTypeOf(action)), QueueJson.MaxBodyDepth);

    /// <summary>Is told of each failure after which a client repeats a claim; null for nothing.</summary>
    public Action<StoreException>? Interrupted { get; init; }

    public bool IsRead => Action <= QueueAction.ListSchedules;

    /// <summary>How long the server may hold the request in addition to its timeout.</summary>
    public TimeSpan Wait => (Body as ClaimBody)?.Wait ?? TimeSpan.Zero;

    /// <summary>Whether a repetition must get the first outcome. The other calls change nothing, or only extend a claim.</summary>
    public bool NeedsId => !IsRead && Action != QueueAction.Renew && Body is not ClaimBody { Limit: 0 };

    /// <summary>The time that the caller wants in place of the store's; null for none.</summary>
    public WallTime? Now => Body switch
    {
        ClaimBody claim => claim.Now,
        ReceiptBody receipt => receipt.Now,
        FailBody failure => failure.Now,
        SelectionBody selection => selection.Now,
        ScheduleBody schedule => schedule.Now,
        QueueQuery query => query.Now,
        _ => null,
    };

    public string Method => IsRead ? "GET" : Action == QueueAction.PutSchedule ? "PUT" : Action == QueueAction.DeleteSchedule ? "DELETE" : "POST";

    /// <summary>Returns the path and the query.</summary>
    public string ToTarget()
    {
        var path = string.Join('/', new[] { Root, PercentEncoding.EncodeSegment(Name), SegmentOf(Action), PercentEncoding.EncodeSegment(Schedule) }
            .Where(static segment => segment.Length > 0));
        if (!IsRead)
        {
            return path;
        }

        var query = (QueueQuery)Body;
        (string Name, string? Value)[] parameters =
        [
            (Action == QueueAction.ListQueues ? "prefix" : "state", query.Filter), ("cursor", query.Cursor), ("now", query.Now?.ToString()),
            ("limit", Action == QueueAction.Count ? null : query.Limit.ToString(CultureInfo.InvariantCulture)),
        ];
        var given = parameters.Where(static each => each.Value is not null)
            .Select(static each => $"{each.Name}={PercentEncoding.Encode(Encoding.UTF8.GetBytes(each.Value!))}");
        return $"{path}?{string.Join('&', given)}".TrimEnd('?');
    }
}
