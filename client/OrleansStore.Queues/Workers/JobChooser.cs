using System.Text;
using OrleansStore.Queues.Records;

namespace OrleansStore.Queues.Workers;

/// <summary>Decides which due job a worker claims next, so that workers seldom claim the same one. Not safe for concurrent use.</summary>
/// <remarks>
/// Workers announce themselves, and rendezvous hashing gives each job a preferred worker. Another worker takes the job only if it has none of its own, and
/// the preferred one has left the job alone for about a second. Disagreement about the workers costs only failed claims.
/// </remarks>
internal sealed class JobChooser(QueueKeys keys, StoreKey self)
{
    private static readonly TimeSpan MinGrace = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan GraceSpread = TimeSpan.FromSeconds(1);

    private readonly byte[] _workerPrefix = Encoding.UTF8.GetBytes(keys.Workers);
    private readonly ulong _self = Candidate.HashOf(self);
    private readonly HashSet<ulong> _others = [];

    /// <summary>Expired claims come before waiting jobs.</summary>
    public Backlog[] Backlogs { get; } = [new(keys.Running), new(keys.Waiting)];

    /// <summary>The keys at which this worker has found the jobs that it is working on.</summary>
    public HashSet<StoreKey> Taken { get; } = [];

    public void ForgetWorkers() => _others.Clear();

    public void Apply(StoreKey key, bool exists)
    {
        if (key.Bytes.Span.StartsWith(_workerPrefix) && key != self)
        {
            _ = exists ? _others.Add(Candidate.HashOf(key)) : _others.Remove(Candidate.HashOf(key));
        }

        foreach (var backlog in Backlogs)
        {
            backlog.Apply(key, exists);
        }
    }

    /// <summary>Takes a job; or returns null, and lowers <paramref name="wakeAt"/> to the time at which there will be one.</summary>
    public StoreKey? Take(DateTimeOffset now, ref DateTimeOffset wakeAt)
    {
        var due = Backlogs.SelectMany(backlog => backlog.Candidates.TakeWhile(each => each.Due <= now)).Where(each => !Taken.Contains(each.Key));
        var chosen = due.FirstOrDefault(IsOwn) ?? due.Where(each => OpenAt(each, now) <= now).MaxBy(each => Score(_self, each));
        if (chosen is not null)
        {
            Taken.Add(chosen.Key);
            Apply(chosen.Key, exists: false);
            return chosen.Key;
        }

        wakeAt = Backlogs.SelectMany(backlog => backlog.Candidates.Where(each => each.Due > now).Take(1)).Select(static each => each.Due)
            .Concat(due.Select(each => OpenAt(each, now))).Append(wakeAt).Min();
        return null;
    }

    // The finalizer of SplitMix64.
    private static ulong Score(ulong worker, Candidate job)
    {
        var mixed = worker ^ job.Hash;
        mixed = unchecked((mixed ^ (mixed >> 30)) * 0xbf58476d1ce4e5b9);
        mixed = unchecked((mixed ^ (mixed >> 27)) * 0x94d049bb133111eb);
        return mixed ^ (mixed >> 31);
    }

    private bool IsOwn(Candidate job)
    {
        var own = Score(_self, job);
        return _others.All(other => Score(other, job) <= own);
    }

    // The grace differs between workers, so that they do not all step in at once.
    private DateTimeOffset OpenAt(Candidate job, DateTimeOffset now) =>
        (job.PassedAt ??= now) + MinGrace + (GraceSpread * (1 - ((double)Score(_self, job) / ulong.MaxValue)));
}
